namespace Cairn.Drives.Format;

/// <summary>What was found at a path.</summary>
/// <param name="Path">The path as the user gave it.</param>
/// <param name="Finding">What the path holds.</param>
/// <param name="Format">The format, if the path holds a formatted drive.</param>
/// <param name="Problem">For an unusable path, the text that completes "The drive at P cannot be used: ".</param>
public sealed record DriveProbe(string Path, DriveFinding Finding, DriveFormat? Format = null, string? Problem = null)
{
    /// <summary>True if the format has a valid checksum. One that an older release wrote has none.</summary>
    public bool IsFormatChecked { get; init; }

    /// <summary>True if the path is unusable because it holds a drive whose format is damaged or missing.</summary>
    public bool HasLostFormat { get; init; }

    /// <summary>True if a file system is mounted exactly at the path.</summary>
    public bool IsMountPoint { get; init; }

    /// <summary>
    /// The mount point of the file system that holds the path, or would hold it. Null for the root or if unknown.
    /// </summary>
    public string? MountPoint { get; init; }
}

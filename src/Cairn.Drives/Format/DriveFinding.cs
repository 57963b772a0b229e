namespace Cairn.Drives.Format;

/// <summary>What a path leads to.</summary>
public enum DriveFinding
{
    /// <summary>There is nothing at the path.</summary>
    Missing,

    /// <summary>An empty folder, or one that holds only the remains of an interrupted formatting.</summary>
    Empty,

    /// <summary>A drive.</summary>
    Formatted,

    /// <summary>The path holds unrelated files, has a newer format, or cannot be read.</summary>
    Unusable,
}

namespace Cairn.Drives.Format;

/// <summary>What to do with one path.</summary>
public enum DriveStep
{
    /// <summary>Format it together with all other paths.</summary>
    Format,

    /// <summary>
    /// Format it for a node that already has drives. It is a replacement or an addition, and starts as recovering.
    /// </summary>
    FormatRecovering,

    /// <summary>Open it; it may still turn out to be the wrong drive.</summary>
    Open,

    /// <summary>Start without it.</summary>
    LeaveOut,
}

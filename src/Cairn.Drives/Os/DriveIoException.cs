namespace Cairn.Drives.Os;

/// <summary>
/// A device or file system operation failed. The drive's public methods catch this and return its fault.
/// </summary>
public sealed class DriveIoException : IOException
{
    public DriveIoException(DriveFault fault, string message, Exception? inner = null)
        : base(message, inner) => Fault = fault;

    public DriveFault Fault { get; }

    /// <summary>The user of this process lacks a permission.</summary>
    public bool IsDenied { get; init; }

    /// <summary>The drive's path holds an empty folder that can be formatted as its replacement.</summary>
    public bool IsEmptyFolder { get; init; }

    /// <summary>The process has no descriptor or thread left. The fault is Busy, and the drive itself may be healthy.</summary>
    public bool IsOutOfResources { get; init; }

    /// <summary>
    /// True if the index itself is damaged, not just one value, so that it must be recreated. The fault is Corrupt, or
    /// Poisoned as a result of that.
    /// </summary>
    public bool IsOfIndex { get; init; }
}

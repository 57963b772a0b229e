namespace Cairn.Drives.Os;

/// <summary>A device or file system refused. Caught at the drive's surface and turned into its fault.</summary>
public sealed class DriveIoException : IOException
{
    public DriveIoException(DriveFault fault, string message, Exception? inner = null)
        : base(message, inner) => Fault = fault;

    public DriveFault Fault { get; }

    /// <summary>The user of this process lacks a permission.</summary>
    public bool IsDenied { get; init; }

    /// <summary>The process has no descriptor or thread left. The fault is Busy, and the drive itself may be healthy.</summary>
    public bool IsOutOfResources { get; init; }

    /// <summary>The index itself is damaged, not one value in it: it has to be made anew. With Corrupt, or Poisoned by that.</summary>
    public bool IsOfIndex { get; init; }
}

using Cairn.Drives.Index;
using Cairn.Drives.Os;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Scheduling;

namespace Cairn.Drives.Commit;

/// <summary>The dependencies of a drive. The drive takes ownership of the index, even if it fails to open.</summary>
public sealed record LocalDriveParts
{
    /// <summary>The ID in the drive's format file.</summary>
    public required DriveId Id { get; init; }

    public required IDriveFiles Files { get; init; }

    public required IDriveIndex Index { get; init; }

    public required TimeProvider Time { get; init; }

    public required IWorkScheduler Scheduler { get; init; }

    public LocalDriveOptions Options { get; init; } = new();

    /// <summary>
    /// True if acknowledged writes may be missing from the index. The drive is then recovering until it is rebuilt.
    /// </summary>
    public bool LostWrites { get; init; }

    /// <summary>
    /// Called for every device fault, on the thread that met it. It must return at once, and may be null.
    /// </summary>
    public Action<DriveIoException>? OnFault { get; init; }
}

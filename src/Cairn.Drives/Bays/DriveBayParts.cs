using Cairn.Drives.Os;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Scheduling;

namespace Cairn.Drives.Bays;

/// <summary>The configuration and dependencies of a bay.</summary>
public sealed record DriveBayParts
{
    /// <summary>The drive that belongs here; any other is refused.</summary>
    public required DriveId Id { get; init; }

    /// <summary>The bay's path, by which users know it.</summary>
    public required string Name { get; init; }

    /// <summary>
    /// Opens the drive. It throws DriveIoException with a message for the user if the drive is absent or unusable.
    /// </summary>
    public required Func<Action<DriveIoException>, ValueTask<MountedDrive>> MountAsync { get; init; }

    /// <summary>
    /// Whether the other drives can currently rebuild everything on this one. It is called before a damaged index is
    /// removed.
    /// </summary>
    public Func<CancellationToken, ValueTask<bool>> MayRenewIndexAsync { get; init; } = static _ => new(false);

    /// <summary>
    /// Replaces a damaged index with an empty one and marks the drive as recovering. The drive must not be open.
    /// </summary>
    public Func<ValueTask> RenewIndexAsync { get; init; } = static () => ValueTask.CompletedTask;

    /// <summary>
    /// Formats the path as a recovering drive with the bay's ID. It throws DriveIoException with a message for the user
    /// unless the path is an empty replacement.
    /// </summary>
    public Func<ValueTask> FormatEmptyAsync { get; init; } =
        static () => throw new DriveIoException(DriveFault.Offline, "This drive cannot be replaced.");

    public required TimeProvider Time { get; init; }

    public required IWorkScheduler Scheduler { get; init; }

    /// <summary>
    /// How often the drive's presence is checked. This limits how long a removed drive can keep responding.
    /// </summary>
    public TimeSpan ProbePeriod { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long opening the bay waits for the drive. A drive whose device hangs enters service once it responds.
    /// </summary>
    public TimeSpan OpenLimit { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long closing the bay waits for the drive. A slow device needs some seconds to write what is in memory. One
    /// that takes longer hangs, and the process can do nothing about that.
    /// </summary>
    public TimeSpan CloseLimit { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The maximum backoff between attempts to open a drive that is present but does not open.</summary>
    public TimeSpan MaxRetryPause { get; init; } = TimeSpan.FromSeconds(10);
}

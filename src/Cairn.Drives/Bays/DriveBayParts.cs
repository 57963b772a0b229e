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

    /// <summary>Whether the index of another drive of the node is being repaired.</summary>
    public Func<bool> IsOtherRepairing { get; init; } = static () => false;

    /// <summary>Replaces the damaged index of the bay's drive, which must not be open.</summary>
    public Func<DriveBay, CancellationToken, ValueTask> RepairIndexAsync { get; init; } = static (_, _) => ValueTask.CompletedTask;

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

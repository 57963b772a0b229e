using System.Collections.Concurrent;
using Cairn.Drives;
using Cairn.Objects.Engine.Quorum;

namespace Cairn.Objects.Engine;

/// <summary>Tracks how long drives have been offline or failed, as far as this node has seen.</summary>
internal sealed class DriveAbsences(TimeProvider time)
{
    /// <summary>How long a value waits for absent drives. This outlasts the restart of a node.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(15);

    private readonly ConcurrentDictionary<int, long> _since = [];

    /// <summary>Returns how long the drive has been absent, or null. Call this whenever its state changes.</summary>
    public TimeSpan? Observe(DriveHandle drive)
    {
        if (drive.State is DriveState.Online or DriveState.Recovering)
        {
            _since.TryRemove(drive.Index, out _);
            return null;
        }

        return time.GetElapsedTime(_since.GetOrAdd(drive.Index, time.GetTimestamp()));
    }
}

using System.Collections.Concurrent;
using Cairn.Drives.Os;

namespace Cairn.Drives.Bays;

/// <summary>Distinguishes a bad sector in an index from a device that fails for a moment.</summary>
/// <remarks>
/// Purpose: a repair takes whatever it cannot read for lost, so it must not begin because of a loose cable.
/// Concurrency: any thread may call.
/// </remarks>
internal sealed class FailedReads(TimeProvider time)
{
    private const int MaxReads = 1024;

    private static readonly TimeSpan Persistence = TimeSpan.FromMinutes(1);

    // The message of a failed read names its file and its offset.
    private readonly ConcurrentDictionary<string, long> _firstFailures = [];

    /// <summary>Whether a fault shows that the index is damaged. An error of the device must recur in the same read.</summary>
    public bool ShowsDamage(DriveIoException fault)
    {
        if (!fault.IsOfIndex || fault.Fault != DriveFault.Io)
        {
            return fault.IsOfIndex;
        }

        if (_firstFailures.Count > MaxReads)
        {
            _firstFailures.Clear();
        }

        return time.GetElapsedTime(_firstFailures.GetOrAdd(fault.Message, time.GetTimestamp())) >= Persistence;
    }
}

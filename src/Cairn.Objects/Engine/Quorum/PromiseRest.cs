using System.Collections.Concurrent;
using Cairn.Drives.Registers;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>
/// Tracks the "rest" of each register for which a drive has lost its promises: the time during which its accepts do not
/// count.
/// </summary>
/// <remarks>
/// Purpose: a drive whose row fails its checksum has lost the promises in that row. Its accepts must not count while
/// any operation that could rely on such a promise is still running. After that they may count, like those of a
/// replacement drive (DriveHandle.IsAcceptor). Otherwise, if the write quorum is all drives, a value that may have been
/// chosen could never be settled. The row is rebuilt only from certain values, so it would never vote again.
/// Invariants: the rest starts with the first response that reported the loss, which is later than every lost promise.
/// The drive keeps all promises that it has made since.
/// Failure: a restart of the node restarts the rest.
/// Concurrency: any caller.
/// </remarks>
internal sealed class PromiseRest(TimeProvider time, TimeSpan duration)
{
    private readonly ConcurrentDictionary<RegisterKey, long> _since = [];

    /// <summary>
    /// Returns whether the drive's accepts count although it responded that it does not vote on the register. The first
    /// call starts the rest.
    /// </summary>
    public bool IsOver(RegisterKey key)
    {
        long since = _since.GetOrAdd(key, static (_, clock) => clock.GetTimestamp(), time);
        return time.GetElapsedTime(since) >= duration;
    }

    /// <summary>Clears the rest of a register that was rebuilt, so that another loss starts a new one.</summary>
    public void End(RegisterKey key) => _since.TryRemove(key, out _);

    /// <summary>Clears all rests, because another drive has taken the place.</summary>
    public void Clear() => _since.Clear();
}

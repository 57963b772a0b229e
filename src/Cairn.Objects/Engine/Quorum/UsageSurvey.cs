using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Cairn.Drives;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>The space usage that each drive last reported.</summary>
/// <remarks>
/// Purpose: health and status can report full drives, even on a node that has not had a write refused.
/// Concurrency: any caller. Each drive has at most one call in flight, so that calls do not pile up at a drive that
/// hangs.
/// </remarks>
internal sealed class UsageSurvey(StoreEngine engine)
{
    // Load balancers check every node's health every second, so the usage of other nodes' drives is cached.
    private static readonly TimeSpan Freshness = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentDictionary<DriveId, Reading> _readings = new();

    /// <returns>Null for a drive that is offline or has never responded.</returns>
    public DriveUsage? Find(DriveHandle drive) =>
        drive.State != DriveState.Offline && _readings.TryGetValue(drive.Id, out Reading? reading) ? reading.Usage?.Value : null;

    /// <summary>
    /// Asks the drives, and waits at most half a second. A drive that is late keeps its previous reading.
    /// </summary>
    public async ValueTask RefreshAsync(CancellationToken cancellationToken)
    {
        Task[] calls = [.. engine.Drives.Where(drive => drive.State != DriveState.Offline).Select(AskAsync)];
        try
        {
            await Task.WhenAll(calls).WaitAsync(Patience, engine.Environment.Time, cancellationToken);
        }
        catch (TimeoutException)
        {
            // The calls continue, and the next caller sees their results.
        }
    }

    private async Task AskAsync(DriveHandle drive)
    {
        Reading reading = _readings.GetOrAdd(drive.Id, static _ => new Reading());
        bool isFresh = !drive.IsOwn && reading.Usage is not null
            && engine.Environment.Time.GetElapsedTime(Volatile.Read(ref reading.AskedAt)) < Freshness;
        if (isFresh || Interlocked.Exchange(ref reading.IsUnderWay, 1) != 0)
        {
            // There is no previous reading until the first call has ended, so wait for that call.
            await reading.FirstCall.Task;
            return;
        }

        try
        {
            Volatile.Write(ref reading.AskedAt, engine.Environment.Time.GetTimestamp());
            DriveResult<DriveUsage> usage = await drive.StatAsync();
            reading.Usage = usage.IsOk ? new StrongBox<DriveUsage>(usage.Value) : reading.Usage;
        }
        finally
        {
            Volatile.Write(ref reading.IsUnderWay, 0);
            reading.FirstCall.TrySetResult();
        }
    }

    private sealed class Reading
    {
        public long AskedAt;
        public int IsUnderWay;
        public volatile StrongBox<DriveUsage>? Usage;

        public TaskCompletionSource FirstCall { get; } = new();
    }
}

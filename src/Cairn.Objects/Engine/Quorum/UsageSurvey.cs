using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Cairn.Drives;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>The room on each drive, as the drive said last.</summary>
/// <remarks>
/// Purpose: health and status can say that drives are full, also through a node that had no write refused itself.
/// Concurrency: any caller. A drive is asked once at a time, so that calls do not gather at one that hangs.
/// </remarks>
internal sealed class UsageSurvey(StoreEngine engine)
{
    // Balancers ask every node for its health every second: drives of other nodes are not asked each time.
    private static readonly TimeSpan Freshness = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentDictionary<DriveId, Reading> _readings = new();

    /// <returns>Null for a drive that is away, or has never answered.</returns>
    public DriveUsage? Find(DriveHandle drive) =>
        drive.State != DriveState.Offline && _readings.TryGetValue(drive.Id, out Reading? reading) ? reading.Usage?.Value : null;

    /// <summary>Asks the drives, and waits half a second at most: for those that are late, the last answer holds.</summary>
    public async ValueTask RefreshAsync(CancellationToken cancellationToken)
    {
        Task[] calls = [.. engine.Drives.Where(drive => drive.State != DriveState.Offline).Select(AskAsync)];
        try
        {
            await Task.WhenAll(calls).WaitAsync(Patience, engine.Environment.Time, cancellationToken);
        }
        catch (TimeoutException)
        {
            // The calls go on, and leave their answers to the next caller.
        }
    }

    private async Task AskAsync(DriveHandle drive)
    {
        Reading reading = _readings.GetOrAdd(drive.Id, static _ => new Reading());
        bool isFresh = !drive.IsOwn && reading.Usage is not null
            && engine.Environment.Time.GetElapsedTime(Volatile.Read(ref reading.AskedAt)) < Freshness;
        if (isFresh || Interlocked.Exchange(ref reading.IsUnderWay, 1) != 0)
        {
            // Before the first call has ended there is no last answer to go by.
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

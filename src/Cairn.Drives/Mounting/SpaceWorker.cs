using Cairn.Drives.Index;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Local;
using Cairn.Drives.Os;
using Cairn.Drives.Shards;
using Cairn.Primitives.Scheduling;

namespace Cairn.Drives.Mounting;

/// <summary>Watches the free space of an open drive, and frees that of deleted rows and interrupted writes.</summary>
/// <remarks>
/// Purpose: this work cannot depend on new writes, because a full drive accepts none. It is not a job of the store,
/// because it belongs to one opening of one drive.
/// Failure: the index remembers a failure of its device and reports it to the next write.
/// </remarks>
internal sealed class SpaceWorker(
    LocalDrive drive, RocksDbIndex index, ReserveFiles reserve, DriveThreads threads, OsDriveOptions options)
    : IAsyncDisposable
{
    // While space is plentiful, reclaiming is not urgent, and an idle node should wake up rarely.
    private const int RelaxedPeriods = 5;

    private readonly CancellationTokenSource _stopping = new();
    private Task _running = Task.CompletedTask;
    private DriveUsage? _firstUsage;
    private long _batchCount;
    private long _shardsCheckedAt = options.Time.GetTimestamp();
    private volatile bool _needsReopening;

    /// <summary>The index was opened with its log only, and there is now enough space to open it fully.</summary>
    public bool NeedsReopening => _needsReopening;

    public void Start() => _running = RunAsync();

    /// <summary>Ends the work. Close the drive first, which interrupts a compaction.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _running;
        _stopping.Dispose();
    }

    private async Task RunAsync()
    {
        try
        {
            while (true)
            {
                TimeSpan period = await TryStepAsync();
                TimeSpan delay = period == TimeSpan.Zero ? period : options.Time.GetAlignedDelay(period);
                await Task.Delay(delay, options.Time, _stopping.Token);
            }
        }
        catch (OperationCanceledException)
        {
            // The drive is closed.
        }
    }

    /// <returns>The period of the next step.</returns>
    private async ValueTask<TimeSpan> TryStepAsync()
    {
        try
        {
            DriveResult<DriveUsage> usage = await drive.StatAsync(_stopping.Token);
            return usage.IsOk ? await StepAsync(usage.Value) : options.ProbePeriod;
        }
        catch (DriveIoException)
        {
            // The drive is overloaded, closing or failing. Its bay handles that, and the next step tries again.
            return options.ProbePeriod * RelaxedPeriods;
        }
    }

    private async ValueTask<TimeSpan> StepAsync(DriveUsage usage)
    {
        if (options.Time.GetElapsedTime(_shardsCheckedAt) >= AbandonedShards.Period)
        {
            _shardsCheckedAt = options.Time.GetTimestamp();
            await drive.FreeAbandonedShardsAsync();
        }

        if (index.IsLogOnly)
        {
            // Reopening fails the requests in flight, so a full drive waits for a pause between deletes.
            bool isQuiet = drive.BatchCount == _batchCount;
            _batchCount = drive.BatchCount;
            _firstUsage ??= usage;
            _needsReopening = (isQuiet || !usage.IsFull) && RocksDbOpening.IsWorthRetrying(_firstUsage.Value, usage);
            return options.ProbePeriod;
        }

        if (!reserve.IsComplete && !usage.IsFull && options.Drive.ReserveBytes > 0)
        {
            await threads.RunAsync(() => reserve.Ensure(options.Drive));
        }

        ReclaimPlan plan = ReclaimPlan.Compute(usage, options.Drive);
        if (await index.ReclaimAsync(plan))
        {
            return TimeSpan.Zero;
        }

        return plan.IsUrgent ? options.ProbePeriod : options.ProbePeriod * RelaxedPeriods;
    }
}

using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Multipart;
using Cairn.Objects.Records;
using Cairn.Primitives.Jobs;

namespace Cairn.Objects.Scanning;

/// <summary>
/// Ends what a crash has left unfinished: deletions of buckets, parts whose upload has ended, and the re-encoding of
/// late writes.
/// </summary>
/// <remarks>
/// Runs at every start, bucket by bucket, beside clients. Failure: with too few drives it waits and begins again, which
/// repeats little; a bucket that cannot be read is set aside.
/// </remarks>
internal sealed class CrashSweep(StoreEngine engine, BucketRemoval removal, UploadSweep uploads)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    private readonly BucketWalk _buckets = new(engine);
    private readonly Job _job = engine.Jobs.Add("sweep");

    public Task RunAsync(CancellationToken stopping) =>
        _job.RunAsync(async token => await TrySweepAsync(token) ? null : Pause, stopping);

    private async ValueTask<bool> TrySweepAsync(CancellationToken stopping)
    {
        if (await _buckets.TryListAsync(stopping) is not { } buckets)
        {
            return false;
        }

        bool isWhole = await new LateWrites(engine).TryRecallAsync(stopping);
        foreach (BucketEntry bucket in buckets)
        {
            await _job.TryAsync(
                RegisterNames.OfBucket(bucket.Name),
                async () =>
                {
                    BucketRecord record = bucket.Demand();
                    if (record.State != BucketState.Live || record.Attempt != 0)
                    {
                        await removal.SettleAsync(bucket.Name, stopping);
                    }

                    isWhole &= await uploads.TryRunAsync(record.Id, stopping);
                },
                stopping);
        }

        return isWhole;
    }
}

using Cairn.Drives;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Engine.Data;

/// <summary>Hashes, encodes and writes the batches of one body while the caller fills the next one.</summary>
/// <remarks>
/// Concurrency: one caller. Hashing and writing are two chains, each in the order of the body, and neither waits for the other.
/// A batch waits for other bodies' batches (<see cref="HashGroups"/>) at most until the next one is submitted.
/// Ownership: the pipeline creates every batch and is the only one to dispose it, after both chains are done with it.
/// </remarks>
/// <param name="work">Runs the encoding on other threads.</param>
/// <param name="hashes">Computes the body's digests from the batches. The pipeline disposes it.</param>
/// <param name="shardCount">The number of data and parity shards.</param>
/// <param name="createBatch">Creates the batch that begins with the given stripe.</param>
internal sealed class BatchPipeline(
    IWorkScheduler work, HashGroups.BodyQueue hashes, int shardCount, Func<long, StripeBatch> createBatch) : IAsyncDisposable
{
    /// <summary>
    /// This is one more than overlapping requires, so that a delayed stage catches up instead of delaying the others.
    /// </summary>
    public const int MaxInFlight = 2;

    private readonly Queue<(StripeBatch Batch, Task Hashing, Task Writing)> _inFlight = new(MaxInFlight + 1);
    private StripeBatch? _filling;
    private long _stripes;

    /// <summary>The batch that the caller fills next. It must not be used after <see cref="Submit"/>.</summary>
    public StripeBatch Filling => _filling ??= createBatch(_stripes);

    /// <summary>
    /// The checksum that each drive must compute for its shard. They are complete when <see cref="Writing"/> is.
    /// </summary>
    public ShardChecksum[] Checksums { get; } = new ShardChecksum[shardCount];

    /// <summary>Ends when all submitted batches have been passed to the drives.</summary>
    public Task Writing { get; private set; } = Task.CompletedTask;

    /// <summary>Starts to hash and write the batch that was filled.</summary>
    public void Submit(ShardSetWriter writer)
    {
        StripeBatch batch = Filling;
        _filling = null;
        _stripes += batch.StripeCount;
        hashes.Hurry();
        Task hashing = hashes.Add(batch.Content);
        Writing = WriteAsync(Writing, writer, batch);
        _inFlight.Enqueue((batch, hashing, Writing));
    }

    /// <summary>Waits until another batch may be submitted.</summary>
    public Task WaitForSpaceAsync() => _inFlight.Count < MaxInFlight ? Task.CompletedTask : FinishOldestAsync();

    /// <summary>Waits for all batches, even if one of them fails.</summary>
    /// <exception cref="BufferCorruptedException">A batch changed in memory after it arrived.</exception>
    public async Task FinishAsync()
    {
        if (_inFlight.Count == 0)
        {
            return;
        }

        try
        {
            hashes.Hurry();
            await FinishOldestAsync();
        }
        finally
        {
            await FinishAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        _filling?.Dispose();
        _filling = null;
        using (hashes)
        {
            await FinishAsync();
        }
    }

    private async Task FinishOldestAsync()
    {
        (StripeBatch batch, Task hashing, Task writing) = _inFlight.Dequeue();
        using (batch)
        {
            // Task.WhenAll is avoided, because its continuation would leave the scheduler.
            try
            {
                await hashing;
            }
            finally
            {
                await writing;
            }

            batch.Verify();
        }
    }

    private async Task WriteAsync(Task before, ShardSetWriter writer, StripeBatch batch)
    {
        await before;
        await work.RunAsync(() => batch.Encode(Checksums));
        await writer.WriteAsync(batch);
    }
}

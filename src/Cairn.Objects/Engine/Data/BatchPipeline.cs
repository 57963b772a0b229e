using Cairn.Drives;
using Cairn.Primitives.Scheduling;

namespace Cairn.Objects.Engine.Data;

/// <summary>Hashes, encodes and writes the batches of one body while the caller fills the next one.</summary>
/// <remarks>
/// Concurrency: one caller. Hashing and writing are two chains, each in the order of the body, and neither waits for the other.
/// Ownership: the pipeline creates every batch and is the only one to dispose it, after both chains are done with it.
/// </remarks>
/// <param name="work">Runs the hashing and the encoding on other threads.</param>
/// <param name="body">The body, whose digests are computed from the batches.</param>
/// <param name="shardCount">The number of data and parity shards.</param>
/// <param name="createBatch">Creates the batch with the given index.</param>
internal sealed class BatchPipeline(IWorkScheduler work, IObjectBody body, int shardCount, Func<long, StripeBatch> createBatch)
    : IAsyncDisposable
{
    /// <summary>
    /// This is one more than overlapping requires, so that a delayed stage catches up instead of delaying the others.
    /// </summary>
    public const int MaxInFlight = 2;

    private readonly Queue<(StripeBatch Batch, Task Hashing, Task Writing)> _inFlight = new(MaxInFlight + 1);
    private Task _hashing = Task.CompletedTask;
    private Task _writing = Task.CompletedTask;
    private StripeBatch? _filling;
    private long _created;

    /// <summary>The batch that the caller fills next. It must not be used after <see cref="Submit"/>.</summary>
    public StripeBatch Filling => _filling ??= createBatch(_created++);

    /// <summary>
    /// The checksum that each drive must compute for its shard. They are complete after <see cref="FinishAsync"/>.
    /// </summary>
    public ShardChecksum[] Checksums { get; } = new ShardChecksum[shardCount];

    /// <summary>Starts to hash and write the batch that was filled.</summary>
    public void Submit(ShardSetWriter writer)
    {
        StripeBatch batch = Filling;
        _filling = null;
        _hashing = HashAsync(_hashing, batch);
        _writing = WriteAsync(_writing, writer, batch);
        _inFlight.Enqueue((batch, _hashing, _writing));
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
        await FinishAsync();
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

    private async Task HashAsync(Task before, StripeBatch batch)
    {
        await before;
        await work.RunAsync(() => body.HashAsync(batch.Content).AsTask());
    }

    private async Task WriteAsync(Task before, ShardSetWriter writer, StripeBatch batch)
    {
        await before;
        await work.RunAsync(() => batch.Encode(Checksums));
        await writer.WriteAsync(batch);
    }
}

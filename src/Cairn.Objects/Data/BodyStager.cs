using Cairn.Objects.Encryption;
using Cairn.Objects.Partitions;
using Cairn.Objects.Quorum;
using Cairn.Primitives;
using Cairn.Primitives.Erasure;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Data;

/// <summary>Takes one body in: coded and held in memory when it is small, streamed to the drives when it is not.</summary>
/// <remarks>
/// Purpose: the three things that take time (reading the client, hashing, coding and writing) overlap: while batches are
/// hashed on one thread and written from another, the next one is read. A few are in memory, whatever the body's size.
/// Failure: an exception of the body, or cancellation, leaves nothing on the drives once their calls have ended.
/// </remarks>
/// <param name="engine">The drives.</param>
/// <param name="partition">Those of the key.</param>
/// <param name="code">How the body is cut.</param>
/// <param name="seal">Encrypts it; null: it stays as it is.</param>
/// <param name="body">The bytes.</param>
internal sealed class BodyStager(StoreEngine engine, Partition partition, ErasureCode code, PieceSeal? seal, IObjectBody body)
    : IDisposable
{
    // One more than overlap needs: a stage that was held up catches up instead of holding up the others.
    private const int MostUnderWay = 2;

    private DataId _id;
    private PieceCipher? _cipher;

    /// <summary>False: the shards go into files, however small they are.</summary>
    public bool MayInline { get; init; } = true;

    public async ValueTask<ObjectResult<StagedData>> RunAsync(CancellationToken cancellationToken)
    {
        _id = new DataId(engine.Clock.Next().Clock, engine.Environment.Entropy.NextUInt64());
        _cipher = seal?.CipherOf(_id);
        if (body.Length is { } announced && IsInline(StoredSizeOf(announced)))
        {
            return await StageInlineAsync((int)announced, cancellationToken);
        }

        StripeBatch first = StripeBatch.Rent(code, _cipher);
        bool isHandedOver = false;
        try
        {
            bool isEnd = await FillAsync(first, cancellationToken);
            if (isEnd && IsInline(first.Length))
            {
                byte[] coded = NewCoded(first.Length);
                if (_cipher is null)
                {
                    first.Content.CopyTo(coded);
                }

                return await FinishInlineAsync(coded, first.Content, cancellationToken);
            }

            isHandedOver = true;
            return await StreamAsync(first, isEnd, cancellationToken);
        }
        finally
        {
            if (!isHandedOver)
            {
                first.Release();
            }
        }
    }

    public void Dispose() => _cipher?.Dispose();

    private long StoredSizeOf(long content) => _cipher is null ? content : SealedSizes.OfContent(content);

    private bool IsInline(long size)
    {
        StripeGeometry geometry = new(size, code.DataShards);
        return MayInline && geometry.StripeCount <= 1 && geometry.ShardLength <= engine.Options.InlineShardLimit;
    }

    // Not cleared as a whole: payload and parity fill it but for the end of the last data shard.
    private byte[] NewCoded(int size)
    {
        int shardLength = (int)new StripeGeometry(size, code.DataShards).ShardLength;
        byte[] coded = GC.AllocateUninitializedArray<byte>(shardLength * code.Total);
        coded.AsSpan(size, (shardLength * code.DataShards) - size).Clear();
        return coded;
    }

    /// <summary>Reads a small body of known length, where it can be into the place where it is coded.</summary>
    private async ValueTask<ObjectResult<StagedData>> StageInlineAsync(int size, CancellationToken cancellationToken)
    {
        byte[] coded = NewCoded((int)StoredSizeOf(size));
        byte[] content = _cipher is null ? coded : GC.AllocateUninitializedArray<byte>(size);
        int length = 0;
        int read;
        while (length < size && (read = await body.ReadAsync(content.AsMemory(length, size - length), cancellationToken)) > 0)
        {
            length += read;
        }

        // The body learns that nobody wants more, and judges itself whether it had more or less than it announced.
        byte[] more = new byte[1];
        bool isLonger = length == size && await body.ReadAsync(more, cancellationToken) > 0;
        ObjectResult<StagedData> staged = await FinishInlineAsync(coded, content.AsMemory(0, length), cancellationToken);
        Check.Invariant(length == size && !isLonger);
        return staged;
    }

    private async ValueTask<ObjectResult<StagedData>> FinishInlineAsync(
        byte[] coded, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        await body.HashAsync(content);
        BodyDigest digest = await body.FinishAsync(cancellationToken);
        _cipher?.Seal(content.Span, coded, isEnd: true);
        int shardLength = coded.Length / code.Total;
        ReedSolomon.Get(code.DataShards, code.ParityShards).Encode(coded.AsSpan(), shardLength);
        ReadOnlyMemory<byte>[] shards = new ReadOnlyMemory<byte>[partition.Width];
        for (int index = 0; index < shards.Length; index++)
        {
            shards[index] = coded.AsMemory(index * shardLength, shardLength);
        }

        return new StagedData
        {
            Partition = partition,
            Piece = new DataPiece(_id, StoredSizeOf(content.Length), code),
            Digest = digest,
            InlineShards = shards,
        };
    }

    /// <param name="batch">Filled; taken over.</param>
    /// <param name="isEnd">The body ended with it.</param>
    /// <param name="cancellationToken">Nothing is left behind.</param>
    private async ValueTask<ObjectResult<StagedData>> StreamAsync(
        StripeBatch batch, bool isEnd, CancellationToken cancellationToken)
    {
        long size = 0;
        Queue<BatchUnderWay> underWay = new();
        await using ShardSetWriter writer = new(
            engine, partition, _id, partition.WriteQuorumFor(code.DataShards));
        try
        {
            long hint = body.Length is { } length ? new StripeGeometry(StoredSizeOf(length), code.DataShards).ShardLength : 0;
            PositionSet preferred = partition.Writable();
            await writer.OpenAsync(preferred, hint);
            if (!writer.IsEnough)
            {
                await writer.OpenAsync(partition.WritableAtAll() - preferred, hint);
            }

            Task hashing = Task.CompletedTask;
            Task writing = Task.CompletedTask;
            while (writer.IsEnough && batch.Length > 0)
            {
                // Rented first: if this throws, the finally block must not release a batch that the queue owns.
                StripeBatch next = StripeBatch.Rent(code, _cipher);

                // Two chains, each in the order of the body: neither waits for the other, nor for the next batch.
                hashing = HashAsync(hashing, batch);
                writing = WriteAsync(writing, writer, batch);
                size += batch.Length;
                StripeBatch started = batch;
                batch = next;
                underWay.Enqueue(new BatchUnderWay(started, hashing, writing));
                isEnd = isEnd || await FillAsync(batch, cancellationToken);
                if (underWay.Count == MostUnderWay)
                {
                    await underWay.Dequeue().EndAsync();
                }
            }

            await EndAllAsync(underWay);
            if (!writer.IsEnough)
            {
                return writer.IsFull ? ObjectError.StorageFull : ObjectError.WriteQuorumLost;
            }

            BodyDigest digest = await body.FinishAsync(cancellationToken);
            await writer.SealAsync();
            PositionSet sealedPositions = writer.Live;
            if (!writer.IsEnough)
            {
                return writer.IsFull ? ObjectError.StorageFull : ObjectError.WriteQuorumLost;
            }

            return new StagedData
            {
                Partition = partition,
                Piece = new DataPiece(_id, size, code),
                Digest = digest,
                SealedPositions = sealedPositions.Bits,
            };
        }
        finally
        {
            batch.Release();
            await EndAllAsync(underWay);
        }
    }

    // On another thread, like the coding: the caller writes and reads meanwhile.
    private async Task HashAsync(Task before, StripeBatch batch)
    {
        await before;
        await engine.Environment.Work.RunAsync(() => body.HashAsync(batch.Content).AsTask());
    }

    private async Task WriteAsync(Task before, ShardSetWriter writer, StripeBatch batch)
    {
        await before;
        await engine.Environment.Work.RunAsync(batch.Encode);
        await writer.WriteAsync(batch);
    }

    private static async Task EndAllAsync(Queue<BatchUnderWay> underWay)
    {
        if (underWay.TryDequeue(out BatchUnderWay? next))
        {
            try
            {
                await next.EndAsync();
            }
            finally
            {
                await EndAllAsync(underWay);
            }
        }
    }

    /// <returns>Whether the body has ended.</returns>
    private async ValueTask<bool> FillAsync(StripeBatch batch, CancellationToken cancellationToken)
    {
        while (!batch.IsFull)
        {
            int read = await body.ReadAsync(batch.Free, cancellationToken);
            if (read == 0)
            {
                batch.End();
                return true;
            }

            batch.Advance(read);
        }

        return false;
    }
}

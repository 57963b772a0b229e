using Cairn.Objects.Encryption;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Primitives;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Erasure;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Data;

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

        await using BatchPipeline batches = new(
            engine.Environment.Work, body, partition.Width, index => new StripeBatch(_id, index, code, _cipher));
        StripeBatch first = batches.Filling;
        bool isEnd = await FillAsync(first, cancellationToken);
        if (!isEnd || !IsInline(first.Length))
        {
            return await StreamAsync(batches, isEnd, cancellationToken);
        }

        byte[] coded = NewCoded(first.Length);
        byte[] content = _cipher is null ? coded : GC.AllocateUninitializedArray<byte>(first.Content.Length);
        first.Content.CopyTo(content);
        ObjectResult<StagedData> staged = await FinishInlineAsync(coded, content.AsMemory(0, first.Content.Length), cancellationToken);
        first.Verify();
        return staged;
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
        ulong arrived = Crc64Nvme.Compute(content.Span);
        await body.HashAsync(content);
        BodyDigest digest = await body.FinishAsync(cancellationToken);
        _cipher?.Seal(content.Span, coded, isEnd: true);
        int shardLength = coded.Length / code.Total;
        ReedSolomon.Get(code.DataShards, code.ParityShards).Encode(coded.AsSpan(), shardLength);
        if (Crc64Nvme.Compute(content.Span) != arrived)
        {
            throw new BufferCorruptedException("after it was received");
        }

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

    /// <param name="batches">Its first batch is filled.</param>
    /// <param name="isEnd">The body ended with it.</param>
    /// <param name="cancellationToken">Nothing is left behind.</param>
    private async ValueTask<ObjectResult<StagedData>> StreamAsync(BatchPipeline batches, bool isEnd, CancellationToken cancellationToken)
    {
        await using ShardSetWriter writer = new(engine, partition, _id, partition.WriteQuorumFor(code.DataShards));
        long hint = body.Length is { } length ? new StripeGeometry(StoredSizeOf(length), code.DataShards).ShardLength : 0;
        PositionSet preferred = partition.Writable();
        await writer.OpenAsync(preferred, hint);
        if (!writer.IsEnough)
        {
            await writer.OpenAsync(partition.WritableAtAll() - preferred, hint);
        }

        long size = 0;
        try
        {
            while (writer.IsEnough && batches.Filling.Length > 0)
            {
                size += batches.Filling.Length;
                batches.Submit(writer);
                if (isEnd)
                {
                    break;
                }

                isEnd = await FillAsync(batches.Filling, cancellationToken);
                await batches.WaitForSpaceAsync();
            }
        }
        finally
        {
            // The writer must not be disposed while a batch still uses it.
            await batches.FinishAsync();
        }

        if (!writer.IsEnough)
        {
            return writer.IsFull ? ObjectError.StorageFull : ObjectError.WriteQuorumLost;
        }

        BodyDigest digest = await body.FinishAsync(cancellationToken);
        await writer.SealAsync(batches.Checksums);
        if (!writer.IsEnough)
        {
            return writer.IsFull ? ObjectError.StorageFull : ObjectError.WriteQuorumLost;
        }

        return new StagedData
        {
            Partition = partition,
            Piece = new DataPiece(_id, size, code),
            Digest = digest,
            SealedPositions = writer.Live.Bits,
        };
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

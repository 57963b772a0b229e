using Cairn.Objects.Encryption;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;
using Cairn.Primitives;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Erasure;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Data;

/// <summary>
/// Receives and encodes one body. A small body stays in memory, and a large one is streamed to the drives.
/// </summary>
/// <remarks>
/// Purpose: the three slow stages overlap: reading from the client, hashing, and encoding with writing. While one
/// thread hashes batches and another writes them, the next batch is read. Only a few batches are in memory, whatever
/// the size of the body.
/// Failure: if the body throws or the request is canceled, nothing remains on the drives once their calls have ended.
/// </remarks>
/// <param name="engine">The store's engine.</param>
/// <param name="partition">The partition of the key.</param>
/// <param name="code">The erasure code for the body.</param>
/// <param name="seal">Encrypts the body. If null, the body is stored unencrypted.</param>
/// <param name="body">The bytes to store.</param>
internal sealed class BodyStager(StoreEngine engine, Partition partition, ErasureCode code, PieceSeal? seal, IObjectBody body)
    : IDisposable
{
    /// <summary>A batch that has waited this often for its body, and for <see cref="MaxFillTime"/>, comes over a slow link.</summary>
    private const int MaxWaits = 8;

    private static readonly TimeSpan MaxFillTime = TimeSpan.FromMilliseconds(20);

    private DataId _id;
    private PieceCipher? _cipher;

    /// <summary>If false, the shards are written as files, however small they are.</summary>
    public bool MayInline { get; init; } = true;

    /// <summary>If set, only these positions get shard files, and the write fails unless all of them take theirs.</summary>
    public PositionSet? Targets { get; init; }

    /// <summary>If true, the result need not wait for the shards of slow nodes. See <see cref="StagedData.Late"/>.</summary>
    public bool MayLeaveBehind { get; init; }

    public async ValueTask<ObjectResult<StagedData>> RunAsync(CancellationToken cancellationToken)
    {
        _id = new DataId(engine.Clock.Next().Clock, engine.Environment.Entropy.NextUInt64());

        // The index hashes the IDs of inline shards by their low bits, so those stay random.
        if (!MayInline || (body.Length is { } known && !IsInline(known)))
        {
            _id = _id.GroupByTime();
        }

        _cipher = seal?.CipherOf(_id);
        long sizeBytes = body.Length is { } length ? StoredSizeOf(length) : long.MaxValue;
        if (body.Length is { } announced && IsInline(sizeBytes))
        {
            return await StageInlineAsync((int)announced, cancellationToken);
        }

        int stripes = TransferMemory.CountStripes(engine.Environment.Memory, code, sizeBytes);
        await using BatchPipeline batches = new(
            engine.Environment.Work,
            engine.Hashes.Open(body),
            code.Total,
            firstStripe => new StripeBatch(_id, firstStripe, code, stripes, _cipher));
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
        StripeGeometry geometry = new(size, GetInlineCode(size).DataShards);
        return MayInline && geometry.StripeCount <= 1 && geometry.ShardLength <= engine.Options.InlineShardLimit;
    }

    private ErasureCode GetInlineCode(long size) => SmallPieces.GetCode(partition.Layout, code, size);

    // Only the padding of the data shards is cleared, because payload and parity overwrite everything else.
    private byte[] NewCoded(int size)
    {
        int dataShards = GetInlineCode(size).DataShards;
        int shardLength = (int)new StripeGeometry(size, dataShards).ShardLength;
        byte[] coded = GC.AllocateUninitializedArray<byte>(shardLength * code.Total);
        coded.AsSpan(size, (shardLength * dataShards) - size).Clear();
        return coded;
    }

    /// <summary>
    /// Reads a small body of known length. An unencrypted body is read directly into the buffer in which it is encoded.
    /// </summary>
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

        // Read once more, so that the body reaches its end and checks its length against the one that it announced.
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
        ErasureCode inline = GetInlineCode(StoredSizeOf(content.Length));
        ReedSolomon.Get(inline.DataShards, inline.ParityShards).Encode(coded.AsSpan(), shardLength);
        if (Crc64Nvme.Compute(content.Span) != arrived)
        {
            throw new BufferCorruptedException("after it was received");
        }

        ReadOnlyMemory<byte>[] shards = new ReadOnlyMemory<byte>[code.Total];
        for (int index = 0; index < shards.Length; index++)
        {
            shards[index] = coded.AsMemory(index * shardLength, shardLength);
        }

        return new StagedData
        {
            Partition = partition,
            Piece = new DataPiece(_id, StoredSizeOf(content.Length), inline),
            Digest = digest,
            InlineShards = shards,
        };
    }

    /// <param name="batches">The pipeline, whose first batch is already filled.</param>
    /// <param name="isEnd">The body ended with the first batch.</param>
    /// <param name="cancellationToken">Cancellation leaves nothing on the drives.</param>
    private async ValueTask<ObjectResult<StagedData>> StreamAsync(BatchPipeline batches, bool isEnd, CancellationToken cancellationToken)
    {
        int leastHolders = Targets?.Count ?? Math.Max(partition.Layout.LeastHolders, code.DataShards);
        await using ShardSetWriter writer = new(engine, partition, _id, code.DataShards, leastHolders);
        long hint = body.Length is { } length ? new StripeGeometry(StoredSizeOf(length), code.DataShards).ShardLength : 0;
        PositionSet encoded = Targets ?? PositionSet.First(code.Total);
        PositionSet preferred = partition.Writable() & encoded;
        PositionSet quarantined = (partition.WritableAtAll() & encoded) - preferred;
        await writer.OpenAsync(preferred, hint, isLastChoice: quarantined.IsEmpty);
        if (!writer.IsEnough)
        {
            await writer.OpenAsync((partition.WritableAtAll() & encoded) - preferred, hint, isLastChoice: false);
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
                if (batches.Filling.Length > 0)
                {
                    await batches.WaitForSpaceAsync();
                }
            }

            // The drives sync without waiting for the last hashes. If a digest is wrong, the sealed shards are removed.
            await batches.Writing;
            if (writer.IsEnough)
            {
                int safeHolders = code.DataShards + Math.Min(partition.Quorums.Tolerance, code.ParityShards);
                await writer.SealAsync(batches.Checksums, MayLeaveBehind ? safeHolders : int.MaxValue);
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
        writer.Keep();
        return new StagedData
        {
            Partition = partition,
            Piece = new DataPiece(_id, size, code),
            Digest = digest,
            SealedPositions = writer.Live.Bits,
            Late = writer.Late,
        };
    }

    /// <returns>Whether the body has ended.</returns>
    private async ValueTask<bool> FillAsync(StripeBatch batch, CancellationToken cancellationToken)
    {
        TimeProvider time = engine.Environment.Time;
        long began = time.GetTimestamp();
        int waits = 0;
        while (!batch.IsFull)
        {
            ValueTask<int> reading = body.ReadAsync(batch.Free, cancellationToken);
            waits += reading.IsCompleted ? 0 : 1;
            int read = await reading;
            if (read == 0)
            {
                batch.End();
                return true;
            }

            batch.Advance(read);

            // The links to the other nodes would be idle while the batch fills.
            if (waits >= MaxWaits && time.GetElapsedTime(began) >= MaxFillTime && partition.HasRemoteDrive(code.Total))
            {
                batch.Shorten();
            }
        }

        return false;
    }
}

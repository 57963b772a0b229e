using System.Buffers;
using System.IO.Pipelines;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites;

/// <summary>Reads what this site holds of a version, and its bytes as they are stored: encrypted data stays encrypted.</summary>
/// <remarks>Failure: IOException where too few drives answer.</remarks>
internal sealed class SlotReader(StoreEngine engine, BucketCatalog buckets, SiteRecords records)
{
    /// <summary>A smaller write is fetched within a few round trips.</summary>
    private const int LeastServedBytes = 4 * PieceRange.MostBytes;

    private readonly KeyedLock _fetched = new();

    public ServedWrites Served { get; } = new(engine);

    public FreeSpace Space { get; } = new(engine);

    /// <returns>Null: there is none of that name.</returns>
    public async ValueTask<BucketDescription?> FindBucketAsync(string name, CancellationToken cancellationToken)
    {
        ObjectResult<BucketDescription> found = await buckets.FindAsync(name, cancellationToken);
        return found.Error == ObjectError.NoSuchBucket ? null : found.Demand();
    }

    public async ValueTask<RegisterValue?> ReadValueAsync(
        BucketDescription? bucket, SlotName name, bool withInline, CancellationToken cancellationToken) => bucket is null
        ? null
        : (await engine.Quorum.ReadAsync(RegisterNames.OfObject(bucket.Id, name.Key), name.Slot, withInline, cancellationToken))
            .Demand().Slot;

    /// <summary>The version that a read of the key finds; null: none.</summary>
    public async ValueTask<RegisterValue?> ReadCurrentAsync(SlotName name, CancellationToken cancellationToken) =>
        await FindBucketAsync(name.Bucket, cancellationToken) is { } bucket
            ? (await engine.Quorum.ReadAsync(RegisterNames.OfObject(bucket.Id, name.Key), null, false, cancellationToken)).Demand().Current
            : null;

    /// <summary>Completes the value of a register with what was removed and what is hidden.</summary>
    public async ValueTask<HeldSlot> CompleteAsync(
        BucketDescription? bucket, SlotName name, RegisterValue? value, CancellationToken cancellationToken) =>
        await CompleteAsync(bucket, value, await records.ReadRemovalAsync(name, cancellationToken), cancellationToken);

    public async ValueTask<HeldSlot> CompleteAsync(
        BucketDescription? bucket, RegisterValue? value, SlotState removal, CancellationToken cancellationToken)
    {
        SlotName name = removal.Name;
        if (bucket is null || value is null)
        {
            return new HeldSlot(null, [], removal, removal with { Owner = bucket?.Owner ?? "" });
        }

        ulong own = (await records.DemandAsync(cancellationToken)).Id;
        HeldWrite shown = new(own, RegisterNames.OfObject(bucket.Id, name.Key), value);
        List<HeldWrite> hidden = [];
        SiteVector vector = name.Slot.IsNull ? ObjectWrites.VectorOf(own, value, shown.Lineage) : SiteVector.Empty;

        // Releases before 0.5.0 took two sites' copies of one write for a conflict.
        foreach (WriteId id in shown.Lineage.Hidden.Where(id => id.Birth != value.Birth).DistinctBy(id => id.Birth))
        {
            if (await FindConflictAsync(name, id.Birth, cancellationToken) is { } held)
            {
                hidden.Add(held);
            }
            else
            {
                // A backup lacks the conflict log. The state must not claim that the write was replaced, until a client does replace it.
                vector = vector.Without(id.Birth);
            }
        }

        SlotState state = new(name)
        {
            Owner = bucket.Owner,
            Writes = [shown.Write, .. hidden.Select(held => held.Write)],
            Vector = vector,
            From = removal.IsUnknown && hidden.Count == 0 ? shown.Lineage.From : 0,
        };
        return new HeldSlot(shown, hidden, removal, removal.IsUnknown ? state : state.Merge(removal));
    }

    public async ValueTask<HeldWrite?> FindConflictAsync(SlotName name, Ballot birth, CancellationToken cancellationToken)
    {
        RegisterKey register = await records.RegisterOfAsync(SiteRecords.ConflictPrefix, name, cancellationToken);
        RegisterValue? value = (await engine.Quorum.ReadAsync(register, new VersionId(birth), true, cancellationToken)).Demand().Slot;
        return value is null ? null : new HeldWrite((await records.DemandAsync(cancellationToken)).Id, register, value);
    }

    /// <summary>Whether this site has the stored bytes of a write, as its object or in the conflict log.</summary>
    public async ValueTask<bool> HoldsAsync(SlotName name, SharedWrite write, CancellationToken cancellationToken) =>
        (await FindWriteAsync(name, write.Id.Birth, cancellationToken))?.Write.ContentId == write.ContentId;

    /// <summary>Reads a run of one piece of a write, wherever this site holds it now.</summary>
    /// <returns>Null: it holds it no longer.</returns>
    public async ValueTask<ReadOnlyMemory<byte>?> ReadAsync(SlotName name, PieceRange range, CancellationToken cancellationToken)
    {
        // The other site takes the runs in order, so one that falls behind here stalls its whole window.
        Task<ReadOnlyMemory<byte>?> read;
        using (await _fetched.AcquireAsync(RegisterNames.OfObject(default, $"{name.Bucket}/{name.Key}"), cancellationToken))
        {
            HeldWrite? known = Served.Find(name, range);
            read = ReadRunAsync(known ?? await FindToServeAsync(), mayHaveMoved: known is not null);
        }

        return await read;

        // A write never changes its bytes; where its data has gone meanwhile, it is looked for again.
        async Task<ReadOnlyMemory<byte>?> ReadRunAsync(HeldWrite? held, bool mayHaveMoved)
        {
            try
            {
                return held is null
                    ? null
                    : await ReadStoredAsync(held, range, cancellationToken)
                        ?? (mayHaveMoved ? await ReadRunAsync(await FindToServeAsync(), mayHaveMoved: false) : null);
            }
            catch (DataUnavailableException)
            {
                // The other site can do without an entry of the conflict log, if it can tell this from a failure of the link.
                if (held!.Register.Bucket != await records.FindBucketAsync(cancellationToken))
                {
                    throw;
                }

                return null;
            }
        }

        async ValueTask<HeldWrite?> FindToServeAsync()
        {
            HeldWrite? held = await FindWriteAsync(name, range.Birth, cancellationToken);
            if (held?.Record.Size > LeastServedBytes)
            {
                await Served.AddAsync(name, held, cancellationToken);
            }

            return held;
        }
    }

    /// <summary>Reads a run of a write that is on the drives, for another site.</summary>
    /// <returns>Null if the data is gone, or there is no such run.</returns>
    public ValueTask<ReadOnlyMemory<byte>?> ReadStoredAsync(HeldWrite held, PieceRange range, CancellationToken cancellationToken)
    {
        // Shards that arrived with the record were not compared, so they serve only if the other site can check the ETag.
        RegisterValue value = held.Record.Fields is { Encryption: null, Origin: null } ? held.Value : held.Value with { InlineShards = [] };
        return held.Record.Pieces.ElementAtOrDefault(range.Piece) is { } piece
            ? ReadAsync(held.Register, value, piece, range, cancellationToken)
            : default;
    }

    /// <returns>Null: the data is gone, or there is no such run.</returns>
    public ValueTask<ReadOnlyMemory<byte>?> ReadAsync(HeldWrite held, PieceRange range, CancellationToken cancellationToken) =>
        held.Record.Pieces.ElementAtOrDefault(range.Piece) is { } piece
            ? ReadAsync(held.Register, held.Value, piece, range, cancellationToken)
            : default;

    /// <returns>Null: the data is gone, or there is no such run.</returns>
    public async ValueTask<ReadOnlyMemory<byte>?> ReadAsync(
        RegisterKey register, RegisterValue value, DataPiece piece, PieceRange range, CancellationToken cancellationToken)
    {
        if (range.Offset < 0 || range.Count < 0 || range.Offset > piece.Size - range.Count)
        {
            return null;
        }

        await using ObjectDataReader bytes = engine.Data.Open(register, value, [piece], encryption: null);
        bytes.IsChecked = true;
        if (!await bytes.TryHoldAsync(cancellationToken))
        {
            engine.Losses.Suspect(register, value.Slot);
            return null;
        }

        Collector collector = new(range.Count);
        await bytes.CopyToAsync(collector, range.Offset, range.Count, cancellationToken);
        return collector.Written;
    }

    private async ValueTask<HeldWrite?> FindWriteAsync(SlotName name, Ballot birth, CancellationToken cancellationToken)
    {
        BucketDescription? bucket = await FindBucketAsync(name.Bucket, cancellationToken);
        RegisterValue? value = await ReadValueAsync(bucket, name, withInline: true, cancellationToken);
        return value?.Birth == birth
            ? new HeldWrite((await records.DemandAsync(cancellationToken)).Id, RegisterNames.OfObject(bucket!.Id, name.Key), value)
            : await FindConflictAsync(name, birth, cancellationToken);
    }

    /// <summary>Collects the bytes of a read in memory.</summary>
    internal sealed class Collector(int size) : PipeWriter
    {
        private readonly ArrayBufferWriter<byte> _bytes = new(Math.Max(1, size));

        public ReadOnlyMemory<byte> Written => _bytes.WrittenMemory;

        public void Clear() => _bytes.ResetWrittenCount();

        public override void Advance(int bytes) => _bytes.Advance(bytes);

        public override Memory<byte> GetMemory(int sizeHint = 0) => _bytes.GetMemory(sizeHint);

        public override Span<byte> GetSpan(int sizeHint = 0) => _bytes.GetSpan(sizeHint);

        public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default) => default;

        public override void CancelPendingFlush()
        {
            // No flush ever waits.
        }

        public override void Complete(Exception? exception = null)
        {
            // Nobody reads at the other end.
        }
    }
}

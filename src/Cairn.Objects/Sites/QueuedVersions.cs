using System.Globalization;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites;

/// <summary>The durable rows of the transfer queue.</summary>
/// <remarks>
/// Invariants: a row has no data, so a full site can still store it. It is removed only if no state was queued since it was read.
/// Failure: IOException where too few drives answer. Concurrency: any caller, on any node.
/// </remarks>
public sealed class QueuedVersions
{
    private readonly StoreEngine _engine;
    private readonly SiteRecords _records;
    private readonly SlotWalk _walk;

    internal QueuedVersions(StoreEngine engine, SiteRecords records, SlotWalk walk) => (_engine, _records, _walk) = (engine, records, walk);

    /// <returns>The row if it is new, or else null: an older row also stands for states that the caller does not have.</returns>
    public async ValueTask<QueuedVersion?> AddAsync(QueuedVersion version, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(version);
        bool isNew = true;
        RegisterValue? written = (await _engine.Quorum.MutateAsync(
            await RegisterOfAsync(version.Source, version.Name, cancellationToken),
            SlotOf(version.Name),
            state =>
            {
                isNew &= state.Slot is null;
                QueuedVersion before = state.Slot is null ? version : Decode(version.Source, version.Name, state.Slot);
                return Write(before with { Size = Math.Max(before.Size, version.Size) });
            },
            cancellationToken)).Demand();
        return isNew ? version with { Ballot = written!.Ballot } : null;
    }

    /// <summary>Ends a row, together with the chunks that its transfer has saved.</summary>
    /// <param name="row">The row as it was read.</param>
    /// <param name="merged">When the state that has been merged was read.</param>
    /// <param name="cancellationToken">The row may stay.</param>
    public async ValueTask FinishAsync(QueuedVersion row, DateTimeOffset merged, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(row);
        if (row.Size is 0 or > SavedChunks.ChunkBytes)
        {
            await new SavedChunks(_engine, _records, _walk, row.Source, row.Name).DropAsync(cancellationToken);
        }

        (await _engine.Quorum.MutateAsync(
            await RegisterOfAsync(row.Source, row.Name, cancellationToken),
            SlotOf(row.Name),
            state => state.Slot is null ? MutationDecision.Nothing
                : state.Slot.Ballot == row.Ballot ? MutationDecision.Accept(new RegisterDraft { Slot = state.Slot.Slot, IsRemoval = true })
                : Write(Decode(row.Source, row.Name, state.Slot) with { Since = merged }),
            cancellationToken)).Demand();
    }

    /// <summary>Whether any version of a key is queued.</summary>
    public async ValueTask<bool> HasAsync(ulong source, string bucket, string key, CancellationToken cancellationToken) =>
        (await _engine.Quorum.ReadAsync(
            await RegisterOfAsync(source, new SlotName(bucket, key, default), cancellationToken), null, false, cancellationToken))
        .Demand().Current is not null;

    /// <summary>Lists one page of the rows of a site, in one bucket or, if that is null, in all.</summary>
    public async ValueTask<(IReadOnlyList<QueuedVersion> Rows, WalkCursor? Next)> ListAsync(
        ulong source, string? bucket, WalkCursor from, int limit, CancellationToken cancellationToken)
    {
        string prefix = PrefixOf(source);
        BucketId hidden = await _records.FindBucketAsync(cancellationToken);
        (List<(string Key, RegisterValue Value)> rows, WalkCursor? next) =
            await _walk.ListAsync(hidden, bucket is null ? prefix : $"{prefix}{bucket}/", from, limit, cancellationToken);
        return ([.. rows.Select(row => Decode(source, SiteRecords.Parse(row.Key, default, prefix.Length), row.Value))], next);
    }

    private static string PrefixOf(ulong source) => string.Create(CultureInfo.InvariantCulture, $"{SiteRecords.QueuePrefix}{source:x16}/");

    // A birth must not be above the ballot that writes it, but a queued version may be dated in the future. The row's slot therefore has
    // a birth in 1970 that is derived from the version, and the row itself names the version.
    private static VersionId SlotOf(SlotName name) =>
        new(new(1 + (name.Slot.Birth.Clock >> 16), name.Slot.Birth.Incarnation ^ (name.Slot.Birth.Clock << 48)));

    private static QueuedVersion Decode(ulong source, SlotName key, RegisterValue value)
    {
        ByteReader reader = RecordFormat.Reader(VersionRecordCodec.DecodeFields(value.Body.Span).Lineage.Intent.Span);
        SlotName name = key with { Slot = new(reader.Ballot()) };
        return new QueuedVersion(source, name, DateTimeOffset.FromUnixTimeMilliseconds(reader.Number()), reader.Number())
        {
            Ballot = value.Ballot,
        };
    }

    private static MutationDecision Write(QueuedVersion row)
    {
        ByteWriter writer = new(stackalloc byte[64], canGrow: true);
        writer.Ballot(row.Name.Slot.Birth);
        writer.Number(Math.Max(0, row.Since.ToUnixTimeMilliseconds()));
        writer.Number(row.Size);
        RecordFields fields = RecordFields.None.WithLineage(new Lineage { Intent = writer.Detach() });
        return MutationDecision.Accept(new RegisterDraft
        {
            Slot = SlotOf(row.Name),
            OwnBirth = SlotOf(row.Name).Birth,
            Body = VersionRecordCodec.Encode(VersionRecord.DeleteMarker with { Fields = fields }),
        });
    }

    private ValueTask<RegisterKey> RegisterOfAsync(ulong source, SlotName name, CancellationToken cancellationToken) =>
        _records.RegisterOfAsync(PrefixOf(source), name, cancellationToken);
}

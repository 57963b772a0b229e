using System.Text;
using Cairn.Cluster.Transport;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Documents;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites;

/// <summary>What a site remembers beside its objects: who it is, what was removed, and where conflicts and intents are kept.</summary>
/// <remarks>
/// All of these are versions in a bucket that no client can name. So they are healed, moved, listed and noted in the
/// change log like all objects. They are named by the bucket's name, and outlive the bucket.
/// Invariant: a removal says that the writes which it names are gone for ever. It is written before they go.
/// </remarks>
internal sealed class SiteRecords(StoreEngine engine, DocumentCatalog documents, BucketCatalog buckets, VersionRequirement requirement)
{
    public const string RemovalPrefix = "r/";
    public const string ConflictPrefix = "c/";
    public const string IntentPrefix = "i/";
    public const string QueuePrefix = "q/";
    public const string ChunkPrefix = "t/";

    /// <summary>Null while this node takes no part in a federation.</summary>
    public ISiteView? View { get; set; }

    public DocumentCatalog Documents => documents;

    public StampAdmission Stamps { get; } = new(engine.Environment.Time, engine.Clock);

    /// <summary>All nodes know sites. Without that the store is none, which costs a write nothing to find out.</summary>
    public bool IsPossible => requirement.IsMet(ProtocolRange.WithSites);

    /// <returns>Null where the store is no site; or ReadQuorumLost.</returns>
    public async ValueTask<ObjectResult<SiteIdentity?>> FindAsync(CancellationToken cancellationToken)
    {
        ObjectResult<Document?> found = (await documents.FindAsync(SiteIdentity.Document, cancellationToken)).OrNone();
        if (found.Error == ObjectError.RecordDamaged
            && (await buckets.FindAsync(BucketCatalog.SitesBucket, cancellationToken)).Error == ObjectError.NoSuchBucket)
        {
            // Every site has this bucket, so the store need not refuse all writes because the identity may be lost.
            return default;
        }

        return new ObjectResult<SiteIdentity?>(found.Error, found.Value?.Decode(SiteIdentity.Decode));
    }

    /// <exception cref="IOException">The store is no site, or too few drives answer.</exception>
    public async ValueTask<SiteIdentity> DemandAsync(CancellationToken cancellationToken) =>
        (await FindAsync(cancellationToken)).Demand() ?? throw new IOException("This store is not a federation site.");

    /// <exception cref="IOException">It may or may not be changed.</exception>
    public async ValueTask<SiteIdentity> ChangeAsync(Func<SiteIdentity?, SiteIdentity> change, CancellationToken cancellationToken) =>
        (await documents.UpdateAsync(
            SiteIdentity.Document, document => change(document?.Decode(SiteIdentity.Decode)).Encode(), cancellationToken))
        .OrNone().Demand()!.Decode(SiteIdentity.Decode);

    /// <exception cref="IOException">As DemandAsync.</exception>
    public async ValueTask<BucketId> FindBucketAsync(CancellationToken cancellationToken) =>
        (await buckets.FindAsync(BucketCatalog.SitesBucket, cancellationToken)).Demand().Id;

    public async ValueTask<RegisterKey> RegisterOfAsync(string prefix, SlotName name, CancellationToken cancellationToken) =>
        RegisterNames.OfObject(await FindBucketAsync(cancellationToken), $"{prefix}{name.Bucket}/{name.Key}");

    /// <summary>The version that a key of the hidden bucket is about.</summary>
    public static SlotName Parse(string key, VersionId slot, int prefixLength = 2)
    {
        int end = key.IndexOf('/', prefixLength);
        return new SlotName(key[prefixLength..end], key[(end + 1)..], slot);
    }

    public static SlotName Parse(ReadOnlySpan<byte> key, VersionId slot) => Parse(Encoding.UTF8.GetString(key), slot);

    public static SlotState DescribeRemoval(SlotName name, RegisterValue? value) => value is null ? new SlotState(name)
        : name.Slot.IsNull ? new SlotState(name) { Vector = VersionRecordCodec.DecodeFields(value.Body.Span).Lineage.Vector }
        : new SlotState(name) { IsPurged = true, SeenLocks = VersionRecordCodec.DecodeFields(value.Body.Span).SeenLocks };

    /// <summary>Whether an object has a version below a birth.</summary>
    public async ValueTask<bool> HasOlderAsync(RegisterKey key, Ballot birth, CancellationToken cancellationToken)
    {
        ListRequest older = new()
        {
            Space = key.Space, Bucket = key.Bucket, Prefix = key.Name, From = key.Name, OlderThan = birth, AllVersions = true, Limit = 1,
        };
        RegisterPage page = (await engine.Quorum.ListAsync(older, cancellationToken)).Demand();
        return page.Rows is [var first, ..] ? first.Name.Span.SequenceEqual(key.Name.Span) : !page.IsEnd;
    }

    /// <summary>Whether the removal of any version of a key is remembered.</summary>
    public async ValueTask<bool> HasRemovalAsync(SlotName name, CancellationToken cancellationToken) =>
        (await engine.Quorum.ReadAsync(await RegisterOfAsync(RemovalPrefix, name, cancellationToken), null, false, cancellationToken))
        .Demand().Current is not null;

    /// <summary>What was removed of a version: a state without writes.</summary>
    /// <exception cref="IOException">Too few drives answer.</exception>
    public async ValueTask<SlotState> ReadRemovalAsync(SlotName name, CancellationToken cancellationToken)
    {
        RegisterKey register = await RegisterOfAsync(RemovalPrefix, name, cancellationToken);
        return DescribeRemoval(name, (await engine.Quorum.ReadAsync(register, name.Slot, false, cancellationToken)).Demand().Slot);
    }

    /// <summary>Remembers a removal, beside what is remembered already.</summary>
    /// <returns>None, or a quorum error.</returns>
    public async ValueTask<ObjectError> KeepRemovalAsync(SlotState removal, CancellationToken cancellationToken)
    {
        SlotName name = removal.Name;
        ObjectResult<BucketDescription> hidden = await buckets.FindAsync(BucketCatalog.SitesBucket, cancellationToken);
        if (!hidden.IsOk)
        {
            return hidden.Error;
        }

        engine.Clock.Observe(name.Slot.Birth);
        return (await engine.Quorum.MutateAsync(
            RegisterNames.OfObject(hidden.Value.Id, $"{RemovalPrefix}{name.Bucket}/{name.Key}"),
            name.Slot,
            state =>
            {
                SlotState known = DescribeRemoval(name, state.Slot);
                SlotState both = known.Merge(removal);
                RecordFields fields = RecordFields.None.WithLineage(new Lineage { Vector = both.Vector }).WithSeenLocks(both.SeenLocks);
                return known.Includes(removal) ? MutationDecision.Nothing : MutationDecision.Accept(new RegisterDraft
                {
                    Slot = name.Slot,
                    OwnBirth = name.Slot.IsNull ? null : name.Slot.Birth,
                    Body = VersionRecordCodec.Encode(VersionRecord.DeleteMarker with { Fields = fields }),
                });
            },
            cancellationToken)).Error;
    }

    /// <summary>Forgets a removal, unless more has been removed since.</summary>
    /// <exception cref="IOException">It may or may not be forgotten.</exception>
    public async ValueTask DropRemovalAsync(SlotState removal, CancellationToken cancellationToken) =>
        (await engine.Quorum.MutateAsync(
            await RegisterOfAsync(RemovalPrefix, removal.Name, cancellationToken),
            removal.Name.Slot,
            state => state.Slot is not null && removal.Includes(DescribeRemoval(removal.Name, state.Slot))
                ? MutationDecision.Accept(new RegisterDraft { Slot = removal.Name.Slot, IsRemoval = true })
                : MutationDecision.Nothing,
            cancellationToken)).Demand();
}

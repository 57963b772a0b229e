using Cairn.Drives.Registers;
using Cairn.Objects.Caching;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Commit.Listing;
using Cairn.Objects.Locks;
using Cairn.Objects.Records;
using Cairn.Primitives;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Buckets;

/// <summary>The records of all buckets, one register each.</summary>
/// <remarks>
/// A bucket that is being deleted is still found: whether it goes is not decided yet, and until then its objects must
/// be readable. Only its record can tell (ReadRecordAsync).
/// </remarks>
/// <param name="registers">Where the records are.</param>
/// <param name="environment">Time and chance.</param>
/// <param name="peers">The other nodes; null: there are none.</param>
internal sealed class BucketCatalog(RegisterQuorum registers, StoreEnvironment environment, ICachePeers? peers)
{
    /// <summary>The hidden bucket for the state of sites. It sorts before every valid S3 name, so listings start after it.</summary>
    public const string SitesBucket = "#sites";

    /// <summary>About what a bucket takes in memory, with a few tags.</summary>
    private const int DescriptionSize = 1024;

    private readonly RecordLister _lister = new(registers, RegisterSpace.Buckets);
    private readonly SharedCache<BucketDescription> _cache = new(environment, peers, "", static _ => DescriptionSize);

    /// <summary>Receives the unparsable records that listings find.</summary>
    public LossJournal? Losses { private get; init; }

    /// <summary>As SharedCache.Changed.</summary>
    public Action<string> Changed
    {
        set => _cache.Changed = value;
    }

    /// <summary>Makes the record of a new bucket.</summary>
    /// <returns>BucketAlreadyExists with the existing one; Conflict with it while that one is being deleted.</returns>
    public async ValueTask<ObjectResult<BucketDescription>> PutAsync(NewBucket bucket, CancellationToken cancellationToken)
    {
        string name = bucket.Name;
        BucketRecord record = new()
        {
            Id = NewId(),
            State = BucketState.Live,
            Owner = bucket.Owner,
            Tags = bucket.Tags,
            Versioning = bucket.HasLock ? BucketVersioning.Enabled : BucketVersioning.Off,
            Lock = bucket.HasLock ? new BucketLock(null) : null,
        };
        RegisterDraft draft = new() { Slot = VersionId.Null, Body = BucketRecordCodec.Encode(record) };
        BucketDescription? existing = null;
        ObjectResult<RegisterValue?> written = await registers.MutateAsync(
            RegisterNames.OfBucket(name),
            VersionId.Null,
            state =>
            {
                if (state.Slot is null)
                {
                    return MutationDecision.Accept(draft);
                }

                BucketRecord found = BucketRecordCodec.Decode(state.Slot.Body.Span);
                existing = Describe(name, state.Slot, found);
                return MutationDecision.Stop(
                    found.State == BucketState.Live ? ObjectError.BucketAlreadyExists : ObjectError.Conflict);
            },
            cancellationToken);
        await _cache.AnnounceAsync(name);
        if (written.Error != ObjectError.None)
        {
            return new ObjectResult<BucketDescription>(written.Error, existing);
        }

        Check.Invariant(written.Value is not null);
        return Describe(name, written.Value, record);
    }

    public ValueTask<ObjectResult<BucketDescription>> FindAsync(BucketRef wanted, CancellationToken cancellationToken)
    {
        if (!_cache.TryGet(wanted.Name, out BucketDescription? bucket, out bool isAging) || !wanted.Matches(bucket.Id))
        {
            return LoadAsync(wanted, cancellationToken);
        }

        if (isAging)
        {
            Renew(wanted.Name);
        }

        return ValueTask.FromResult<ObjectResult<BucketDescription>>(bucket);
    }

    /// <summary>The record as it is on the drives.</summary>
    public async ValueTask<ObjectResult<BucketRecord>> ReadRecordAsync(BucketRef wanted, CancellationToken cancellationToken)
    {
        ObjectResult<ResolvedRegister> read = await registers.ReadAsync(
            RegisterNames.OfBucket(wanted.Name), VersionId.Null, withInline: false, cancellationToken);
        if (read.Error != ObjectError.None)
        {
            return read.Error;
        }

        BucketRecord? record = read.Value!.Slot is { } value ? BucketRecordCodec.Decode(value.Body.Span) : null;
        return record is not null && wanted.Matches(record.Id) ? record : ObjectError.NoSuchBucket;
    }

    public async ValueTask<ObjectResult<BucketDescription>> UpdateAsync(
        BucketRef bucket, Func<BucketDescription, BucketDescription> change, CancellationToken cancellationToken)
    {
        string name = bucket.Name;
        ObjectResult<RegisterValue?> written = await ChangeAsync(
            name,
            (value, record) =>
            {
                if (!bucket.Matches(record.Id))
                {
                    return MutationDecision.Stop(ObjectError.NoSuchBucket);
                }

                if (record.State != BucketState.Live)
                {
                    return MutationDecision.Stop(ObjectError.Conflict);
                }

                BucketDescription wanted = change(Describe(name, value, record));
                BucketLock? bucketLock = wanted.Lock ?? record.Lock;
                return bucketLock is not null && wanted.Versioning != BucketVersioning.Enabled
                    ? MutationDecision.Stop(ObjectError.VersioningRequired)
                    : Accept(record with { Versioning = wanted.Versioning, Tags = wanted.Tags, Lock = bucketLock });
            },
            cancellationToken);
        if (written.Error != ObjectError.None)
        {
            return written.Error;
        }

        Check.Invariant(written.Value is not null);
        return Describe(name, written.Value, BucketRecordCodec.Decode(written.Value.Body.Span));
    }

    /// <summary>Begins the deletion of one life of a bucket, or takes it over from whoever is at it.</summary>
    /// <returns>The record with the attempt; NoSuchBucket: that life has ended; Conflict: it is live, and not to be begun.</returns>
    public async ValueTask<ObjectResult<BucketRecord>> BeginDeletionAsync(
        string name, BucketId id, bool mayBegin, CancellationToken cancellationToken)
    {
        ObjectResult<RegisterValue?> written = await ChangeAsync(
            name,
            (_, record) => record.Id != id ? MutationDecision.Stop(ObjectError.NoSuchBucket)
                : record.State == BucketState.Live && !mayBegin ? MutationDecision.Stop(ObjectError.Conflict)
                : Accept(record with
                {
                    State = record.State == BucketState.Ending ? BucketState.Ending : BucketState.Deleting,
                    Attempt = record.Attempt + 1,
                }),
            cancellationToken);
        if (written.Error != ObjectError.None)
        {
            return written.Error;
        }

        Check.Invariant(written.Value is not null);
        return BucketRecordCodec.Decode(written.Value.Body.Span);
    }

    /// <summary>Decides a deletion, unless somebody has taken it over.</summary>
    /// <param name="name">The bucket.</param>
    /// <param name="begun">As it was begun.</param>
    /// <param name="outcome">Live or Ending.</param>
    /// <param name="cancellationToken">It may or may not be decided.</param>
    /// <returns>NoSuchBucket: that life has ended; Conflict: taken over.</returns>
    public async ValueTask<ObjectError> DecideDeletionAsync(
        string name, BucketRecord begun, BucketState outcome, CancellationToken cancellationToken)
    {
        ObjectResult<RegisterValue?> written = await ChangeAsync(
            name,
            (_, record) => record.Id != begun.Id ? MutationDecision.Stop(ObjectError.NoSuchBucket)
                : record.Attempt != begun.Attempt ? MutationDecision.Stop(ObjectError.Conflict)
                : record.State == outcome ? MutationDecision.Nothing
                : Accept(record with { State = outcome }),
            cancellationToken);
        return written.Error;
    }

    /// <summary>Removes the record of a bucket that is ending.</summary>
    /// <returns>NoSuchBucket: somebody else has.</returns>
    public async ValueTask<ObjectError> RemoveAsync(string name, BucketId id, CancellationToken cancellationToken)
    {
        ObjectResult<RegisterValue?> written = await ChangeAsync(
            name,
            (_, record) => record.Id != id ? MutationDecision.Stop(ObjectError.NoSuchBucket)
                : record.State != BucketState.Ending ? MutationDecision.Stop(ObjectError.Conflict)
                : MutationDecision.Accept(new RegisterDraft { Slot = VersionId.Null, IsRemoval = true }),
            cancellationToken);
        return written.Error;
    }

    public async ValueTask<ObjectResult<BucketPage>> ListAsync(
        string prefix, string after, int limit, CancellationToken cancellationToken)
    {
        ObjectResult<(IReadOnlyList<BucketDescription> Buckets, string? Next)> listed = await _lister.ListAsync(
            prefix,
            string.CompareOrdinal(after, SitesBucket) < 0 ? SitesBucket : after,
            limit,
            DescribeListed,
            cancellationToken);
        return listed.Error != ObjectError.None ? listed.Error : new BucketPage(listed.Value.Buckets, listed.Value.Next);
    }

    public async ValueTask<ObjectResult<List<BucketDescription>>> ListAllAsync(CancellationToken cancellationToken)
    {
        List<BucketDescription> all = [];
        for (string? after = ""; after is not null;)
        {
            ObjectResult<BucketPage> page = await ListAsync("", after, ListLimits.WalkEntries, cancellationToken);
            if (!page.IsOk)
            {
                return page.Error;
            }

            all.AddRange(page.Value.Buckets);
            after = page.Value.Next;
        }

        return all;
    }

    /// <summary>The next look-up reads the record again.</summary>
    public void Forget(string name) => _cache.Forget(name);

    private static MutationDecision Accept(BucketRecord record) => MutationDecision.Accept(
        new RegisterDraft { Slot = VersionId.Null, KeepsBirth = true, Body = BucketRecordCodec.Encode(record) });

    private static BucketDescription Describe(string name, RegisterValue value, BucketRecord record) => new()
    {
        Name = name,
        Id = record.Id,
        Created = value.Birth.Time,
        Owner = record.Owner,
        Versioning = record.Versioning,
        Lock = record.Lock,
        Tags = record.Tags,
    };

    private BucketDescription DescribeListed(string name, RegisterValue value)
    {
        if (RecordFormat.TryDecode(value.Body, static body => BucketRecordCodec.Decode(body.Span)) is { } record)
        {
            return Describe(name, value, record);
        }

        Losses?.Suspect(RegisterNames.OfBucket(name), value.Slot);
        BucketId id = BucketRecordCodec.FindId(value.Body.Span) ?? default;
        return new BucketDescription { Name = name, Id = id, Created = value.Birth.Time, IsUnparsable = true };
    }

    private async ValueTask<ObjectResult<RegisterValue?>> ChangeAsync(
        string name,
        Func<RegisterValue, BucketRecord, MutationDecision> decide,
        CancellationToken cancellationToken)
    {
        try
        {
            return await registers.MutateAsync(
                RegisterNames.OfBucket(name),
                VersionId.Null,
                state => state.Slot is { } value
                    ? decide(value, BucketRecordCodec.Decode(value.Body.Span))
                    : MutationDecision.Stop(ObjectError.NoSuchBucket),
                cancellationToken);
        }
        finally
        {
            await _cache.AnnounceAsync(name);
        }
    }

    // Apart from the look-up, which then has nothing to allocate.
    private void Renew(string name) => _cache.Renew(() => LoadAsync(name, CancellationToken.None).AsTask());

    private async ValueTask<ObjectResult<BucketDescription>> LoadAsync(BucketRef wanted, CancellationToken cancellationToken)
    {
        string name = wanted.Name;
        (long Changes, long Read) mark = _cache.GetMark();
        ObjectResult<ResolvedRegister> read = await registers.ReadAsync(
            RegisterNames.OfBucket(name), VersionId.Null, withInline: false, cancellationToken);
        if (read.Error != ObjectError.None)
        {
            return read.Error;
        }

        if (read.Value!.Slot is not { } value)
        {
            return ObjectError.NoSuchBucket;
        }

        BucketDescription bucket = Describe(name, value, BucketRecordCodec.Decode(value.Body.Span));
        _cache.Offer(name, bucket, mark);
        return wanted.Matches(bucket.Id) ? bucket : ObjectError.NoSuchBucket;
    }

    // 0 is the bucket of the bucket records themselves.
    private BucketId NewId()
    {
        ulong id = environment.Entropy.NextUInt64();
        return new BucketId(id == 0 ? 1 : id);
    }
}

using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text;
using Cairn.Cluster.Transport;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Changes;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Records;
using Cairn.Objects.Sites.Intents;
using Cairn.Objects.Swaps;
using Cairn.Objects.Versions;
using Cairn.Primitives.Clocks;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites;

/// <summary>The store as other sites see it: states of versions to read, and states of theirs to merge.</summary>
/// <remarks>
/// Failure: IOException where too few drives answer. Everything here may be repeated.
/// Concurrency: any caller.
/// See: docs/design/sites.md.
/// </remarks>
public sealed class ReplicaCatalog
{
    /// <summary>Holds the entries of the conflict log; it is read like any other.</summary>
    public const string ConflictBucket = BucketCatalog.SitesBucket;

    /// <summary>Followed by the bucket's name, @ and its owner: the item that says that a bucket exists.</summary>
    public const string BucketItemPrefix = "buckets/";

    /// <summary>Changes of documents that are named so count as changes of shared items.</summary>
    public const string SharedDocumentPrefix = "sites/shared/";

    /// <summary>What is dated further ahead waits, so that a wrong clock does not spread. Synchronized clocks differ by far less.</summary>
    public static readonly TimeSpan MostLead = TimeSpan.FromSeconds(10);

    private static readonly string[] ItemDocuments = ["buckets/", "identities", SharedDocumentPrefix];

    private readonly StoreEngine _engine;
    private readonly BucketCatalog _buckets;
    private readonly BucketWrites _bucketWrites;
    private readonly VersionRequirement _requirement;
    private readonly SiteRecords _records;
    private readonly ObjectKeys _keys;
    private readonly SlotReader _reader;
    private readonly SlotWalk _walk;
    private readonly ExtraParity _parity;

    // Two sites may offer one large object at once; the second merge finds it here.
    private readonly KeyedLock _merging = new();

    // Null: the bucket is gone. Ids are never used again.
    private readonly ConcurrentDictionary<BucketId, string?> _names = new();

    private long _itemChanges;

    internal ReplicaCatalog(
        StoreEngine engine,
        ObjectKeys keys,
        BucketCatalog buckets,
        BucketWrites bucketWrites,
        VersionRequirement requirement,
        SiteRecords records)
    {
        (_engine, _buckets, _requirement) = (engine, buckets, requirement);
        (_bucketWrites, _records, _keys) = (bucketWrites, records, keys);
        _reader = new SlotReader(engine, buckets, _records);
        _walk = new SlotWalk(engine, buckets, _records, _reader);
        _parity = new ExtraParity(engine, requirement);
        Intents = new IntentCatalog(engine, _records, _reader, _walk, _parity);
        Queue = new QueuedVersions(engine, _records, _walk);
        ClientWrites = new ObjectWrites(engine, _records, _reader, Intents);
        OwnWrites = new ObjectWrites(engine, _records, _reader, Intents);
        buckets.Changed = _ => Interlocked.Increment(ref _itemChanges);
        records.Documents.Changed = name => Interlocked.Add(
            ref _itemChanges, Array.Exists(ItemDocuments, prefix => name.StartsWith(prefix, StringComparison.Ordinal)) ? 1 : 0);
    }

    public required ISharedItems Buckets { get; init; }

    public IntentCatalog Intents { get; }

    public QueuedVersions Queue { get; }

    /// <summary>Set once, before lifecycle starts.</summary>
    public ISiteView? View
    {
        get => _records.View;
        set => _records.View = value;
    }

    public StampAdmission Stamps => _records.Stamps;

    /// <summary>Rises when a shared item may have changed, on whichever node. News of another node can get lost.</summary>
    public long ItemChanges => Interlocked.Read(ref _itemChanges);

    /// <summary>Set once, before clients are served.</summary>
    public IWriteGuard? Guard
    {
        get => ClientWrites.Guard;
        set => ClientWrites.Guard = value;
    }

    internal SlotReader Reader => _reader;

    internal ExtraParity Parity => _parity;

    internal ObjectWrites ClientWrites { get; }

    /// <summary>For lifecycle rules and the like, which wait for no other site.</summary>
    internal ObjectWrites OwnWrites { get; }

    /// <summary>Makes the store a site, unless it is one. There is no way back to programs that know no sites.</summary>
    /// <param name="localBuckets">Never to be shared, beside those that were named before.</param>
    /// <param name="cancellationToken">It may or may not be a site.</param>
    /// <param name="isSeeded">Whether the store was restored from a backup.</param>
    /// <exception cref="IOException">Also: a node is in the way, which the message names.</exception>
    public async ValueTask<SiteIdentity> EnsureSiteAsync(
        IReadOnlyList<string> localBuckets, CancellationToken cancellationToken, bool isSeeded = false)
    {
        SiteIdentity? site = (await _records.FindAsync(cancellationToken)).Demand();
        if (site is not null && !localBuckets.Any(site.Shares))
        {
            return site;
        }

        // More than sites need: their logs grow long while one of them is away.
        if (site is null && await _requirement.EnsureEverywhereAsync(ProtocolRange.WithPackedSegments, cancellationToken) is { } problem)
        {
            throw new IOException(problem);
        }

        ObjectResult<BucketDescription> hidden = await _buckets.PutAsync(new NewBucket(BucketCatalog.SitesBucket), cancellationToken);
        _ = hidden.Error == ObjectError.BucketAlreadyExists ? null : hidden.Demand();
        SiteIdentity first = new(_engine.Environment.Entropy.NextUInt64() | 1, []) { HasOnlyOwnWrites = !isSeeded, IsSeeded = isSeeded };
        return await _records.ChangeAsync(
            known => (known ?? first) with { LocalBuckets = [.. localBuckets.Union(known?.LocalBuckets ?? [])] },
            cancellationToken);
    }

    /// <summary>Finds a wire version that every node supports. This does not prevent a rollback.</summary>
    public async ValueTask<byte> FindCommonVersionAsync(CancellationToken cancellationToken)
    {
        for (byte version = ProtocolRange.Current.Newest; version > ProtocolRange.OldestSupported; version--)
        {
            if (await _requirement.FindObstacleAsync(version, cancellationToken) is null)
            {
                return version;
            }
        }

        return ProtocolRange.OldestSupported;
    }

    /// <summary>Whether the store is or was a site. It may then hold versions that another store has encrypted.</summary>
    public async ValueTask<ObjectResult<bool>> IsSiteAsync(CancellationToken cancellationToken)
    {
        ObjectResult<SiteIdentity?> site = await _records.FindAsync(cancellationToken);
        return new ObjectResult<bool>(site.Error, site.Value is not null);
    }

    /// <summary>Whether the changes of a bucket reach other sites. If that is unknown, they may.</summary>
    public async ValueTask<bool> MayShareAsync(string bucket, CancellationToken cancellationToken) =>
        _records.IsPossible && await _records.FindAsync(cancellationToken) is var site
        && (!site.IsOk || site.Value?.Shares(bucket) == true);

    /// <summary>From memory where it is there, and never older than what was answered before the call.</summary>
    public ValueTask<SiteIdentity> FindSiteAsync(CancellationToken cancellationToken) => _records.DemandAsync(cancellationToken);

    /// <summary>The version that a change of the log is about.</summary>
    /// <returns>Null: other sites need not hear of it. A removal is told by the change that remembers it.</returns>
    public async ValueTask<SlotName?> FindSlotAsync(ObjectChange change, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(change);
        if (change.IsRemoval)
        {
            return null;
        }

        SiteIdentity site = await _records.DemandAsync(cancellationToken);
        if (change.Bucket == await _records.FindBucketAsync(cancellationToken))
        {
            bool isRemoval = change.Key.StartsWith(SiteRecords.RemovalPrefix, StringComparison.Ordinal);
            return isRemoval || change.Key.StartsWith(SiteRecords.ConflictPrefix, StringComparison.Ordinal)
                ? SiteRecords.Parse(change.Key, isRemoval ? change.Version : VersionId.Null)
                : null;
        }

        return await FindNameAsync(change.Bucket, cancellationToken) is { } bucket && site.Shares(bucket)
            ? new SlotName(bucket, change.Key, change.Version)
            : null;
    }

    /// <summary>Whether a change of the log may be one that other sites must learn of.</summary>
    public async ValueTask<Predicate<ObjectChange>> FindRelevanceAsync(CancellationToken cancellationToken)
    {
        BucketId hidden = await _records.FindBucketAsync(cancellationToken);
        return change => !change.IsRemoval && (change.Bucket != hidden
            || change.Key[..SiteRecords.QueuePrefix.Length] is not (SiteRecords.QueuePrefix or SiteRecords.ChunkPrefix));
    }

    /// <summary>Lists the versions of shared buckets that this site has recorded as unreadable.</summary>
    public async IAsyncEnumerable<SlotName> ListLostAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        SiteIdentity site = await _records.DemandAsync(cancellationToken);
        await foreach (MissedWrite line in LossJournal.ReadAsync(LossJournal.Unreadable, _engine.Drives, null, cancellationToken))
        {
            if (line.Key.Space == RegisterSpace.Objects && await FindNameAsync(line.Key.Bucket, cancellationToken) is { } bucket
                && site.Shares(bucket))
            {
                yield return new SlotName(bucket, Encoding.UTF8.GetString(line.Key.Name.Span), line.Slot);
            }
        }
    }

    /// <summary>Whether the drives take any more data.</summary>
    public ValueTask<bool> HasSpaceAsync(CancellationToken cancellationToken) =>
        _reader.Space.HasAsync(RegisterNames.OfBucket(BucketCatalog.SitesBucket), 0, cancellationToken);

    /// <inheritdoc cref="ServedWrites.ReleaseAsync"/>
    public ValueTask ReleaseServedAsync(bool all) => _reader.Served.ReleaseAsync(all);

    /// <summary>The version that a read of the key finds; null: none.</summary>
    public async ValueTask<VersionId?> FindCurrentAsync(SlotName name, CancellationToken cancellationToken) =>
        (await _reader.ReadCurrentAsync(name, cancellationToken))?.Slot;

    /// <summary>Whether this site shows a version.</summary>
    public async ValueTask<bool> HasAsync(SlotName name, CancellationToken cancellationToken) =>
        await _reader.ReadValueAsync(await _reader.FindBucketAsync(name.Bucket, cancellationToken), name, false, cancellationToken)
            is not null;

    /// <summary>Makes every write of a key that is under way on any node either end, or be decided again after a deadline.</summary>
    /// <exception cref="IOException">Also: that time has not come here.</exception>
    public async ValueTask FenceAsync(SlotName name, Ballot deadline, CancellationToken cancellationToken)
    {
        if (_engine.Clock.Next() <= deadline)
        {
            throw new IOException($"{name} may still have a write in progress: the write's deadline has not passed on this site's clock.");
        }

        if (await _reader.FindBucketAsync(name.Bucket, cancellationToken) is { } bucket)
        {
            RegisterKey register = RegisterNames.OfObject(bucket.Id, name.Key);
            (await _engine.Quorum.MutateAsync(register, name.Slot, _ => MutationDecision.Nothing, cancellationToken)).Demand();
        }
    }

    /// <summary>The state of a version as it is now.</summary>
    /// <param name="name">The version.</param>
    /// <param name="mostBodyBytes">An object of this site rides along up to this size; -1: none does.</param>
    /// <param name="cancellationToken">There is no answer.</param>
    public async ValueTask<SlotState> ReadAsync(SlotName name, int mostBodyBytes, CancellationToken cancellationToken)
    {
        BucketDescription? bucket = await _reader.FindBucketAsync(name.Bucket, cancellationToken);
        RegisterValue? value = await _reader.ReadValueAsync(bucket, name, withInline: mostBodyBytes >= 0, cancellationToken);
        if (value is not null && !VersionRecordCodec.CanParse(value))
        {
            _engine.Losses.Suspect(RegisterNames.OfObject(bucket!.Id, name.Key), name.Slot);
            throw new DataUnavailableException($"The record of {name} is malformed, or a newer release wrote it.");
        }

        HeldSlot held = await _reader.CompleteAsync(bucket, name, value, cancellationToken);
        if (held is { IsUnfinished: true, State.Writes.Count: 0 })
        {
            await MergeAsync(new MergeRequest(held.Removal, writes => writes[0]), cancellationToken);
        }

        if (held is not { Shown: { Lineage.Site: 0, Record.Pieces: [var piece] } shown, State.Writes: [var only] }
            || piece.Size > mostBodyBytes
            || only.Id != shown.Write.Id)
        {
            return held.State;
        }

        PieceRange all = new(only.Id.Birth, 0, 0, (int)piece.Size);
        try
        {
            ReadOnlyMemory<byte>? body = await _reader.ReadStoredAsync(shown, all, cancellationToken);
            return held.State with { Writes = [only with { Body = body }] };
        }
        catch (DataUnavailableException)
        {
            // The other site then asks for the bytes separately, so that they hold up no other version.
            return held.State;
        }
    }

    /// <summary>Stored bytes of a write.</summary>
    /// <returns>Null: this site holds it no longer.</returns>
    public ValueTask<ReadOnlyMemory<byte>?> ReadBytesAsync(SlotName name, PieceRange range, CancellationToken cancellationToken) =>
        range.Count > PieceRange.MostBytes ? default : _reader.ReadAsync(name, range, cancellationToken);

    /// <summary>Takes in what another site knows. On return it is durable, unless the outcome says that nothing happened.</summary>
    public async ValueTask<MergeOutcome> MergeAsync(MergeRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        SlotName name = request.State.Name;
        if (!(await _records.DemandAsync(cancellationToken)).Shares(name.Bucket))
        {
            return MergeOutcome.Known;
        }

        RegisterKey key = RegisterNames.OfObject(default, $"{name.Bucket}/{name.Key}/{name.Slot}/{request.State.LatestStamp}");
        using KeyedLock.Holder? holder = request.IsQuick ? null : await _merging.AcquireAsync(key, cancellationToken);
        await using SlotMerge merge = CreateMerge(request);
        return await merge.RunAsync(cancellationToken);
    }

    /// <summary>Ends an intent that nobody can finish or take back any more. Its write goes into the conflict log.</summary>
    public async ValueTask AbandonAsync(KeptIntent kept, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(kept);
        MergeRequest request = new(kept.Intent.State, writes => writes[0]) { Intent = kept };
        await using SlotMerge merge = CreateMerge(request);
        await merge.LogAsync(ConflictReason.Unfinished, cancellationToken);
        await Intents.DropAsync(kept.Intent, cancellationToken);
    }

    /// <summary>All that this site holds, a page at a time: first the removals, then the versions by bucket and key.</summary>
    /// <returns>The states, perhaps none, and where to go on; null at the end.</returns>
    public ValueTask<(IReadOnlyList<SlotState> States, WalkCursor? Next)> WalkAsync(
        WalkCursor from, int limit, CancellationToken cancellationToken) => _walk.WalkAsync(from, limit, cancellationToken);

    /// <summary>The removals that are remembered, each with the time since when.</summary>
    public ValueTask<(IReadOnlyList<(SlotState State, DateTimeOffset Kept)> Removals, WalkCursor? Next)> ListRemovalsAsync(
        WalkCursor from, int limit, CancellationToken cancellationToken) => _walk.ListRemovalsAsync(from, limit, cancellationToken);

    /// <summary>The first step of forgetting removals: all merges that are under way have to read their states again.</summary>
    public async ValueTask FenceAsync(CancellationToken cancellationToken) =>
        await _records.ChangeAsync(site => site! with { Drops = site.Drops + 1 }, cancellationToken);

    /// <summary>Forgets a removal. Only after every site has merged it, and then <see cref="FenceAsync(CancellationToken)"/>.</summary>
    public ValueTask ForgetAsync(SlotState removal, CancellationToken cancellationToken) =>
        _records.DropRemovalAsync(removal, cancellationToken);

    /// <param name="prefix">A bucket's name and a slash, and then the start of keys; empty: all.</param>
    /// <param name="from">Where to go on.</param>
    /// <param name="limit">Entries.</param>
    /// <param name="cancellationToken">There is no answer.</param>
    public ValueTask<(IReadOnlyList<ConflictEntry> Entries, WalkCursor? Next)> ListConflictsAsync(
        string prefix, WalkCursor from, int limit, CancellationToken cancellationToken) =>
        _walk.ListConflictsAsync(prefix, from, limit, cancellationToken);

    /// <returns>Null: the conflict log has no write of that birth for the key.</returns>
    public async ValueTask<ConflictEntry?> FindConflictAsync(
        string bucket, string key, Ballot birth, CancellationToken cancellationToken) =>
        await _reader.FindConflictAsync(new SlotName(bucket, key, VersionId.Null), birth, cancellationToken) is { } held
            ? held.ToConflict(bucket, key)
            : null;

    /// <summary>
    /// Removes an entry of the conflict log, unless its write still stands and so may yet be shown, or is locked.
    /// </summary>
    /// <param name="entry">As it was read.</param>
    /// <param name="liftsLocks">A legal hold and a retention in governance mode do not count.</param>
    /// <param name="cancellationToken">It may or may not be gone.</param>
    /// <returns>Whether it is gone.</returns>
    public async ValueTask<bool> ExpireAsync(ConflictEntry entry, bool liftsLocks, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(entry);
        SlotName name = new(entry.Bucket, entry.Key, VersionId.Null);
        if ((entry.Write.HasLegalHold && !liftsLocks)
            || entry.Write.Record.Fields.Retention?.AllowsRemoval(_engine.Environment.Time.GetExpiryTime(), liftsLocks) == false
            || (await ReadAsync(name, -1, cancellationToken)).Find(entry.Write.Id.Birth) is not null)
        {
            return false;
        }

        VersionId slot = entry.KeptVersion;
        bool isGone = false;
        (await _engine.Quorum.MutateAsync(
            await _records.RegisterOfAsync(SiteRecords.ConflictPrefix, name, cancellationToken),
            slot,
            state =>
            {
                isGone = state.Slot is null || RecordDates.GetChanged(state.Slot) == entry.Logged;
                return isGone && state.Slot is not null
                    ? MutationDecision.Accept(new RegisterDraft { Slot = slot, IsRemoval = true })
                    : MutationDecision.Nothing;
            },
            cancellationToken)).Demand();
        return isGone;
    }

    /// <summary>Tells the other sites, if there are any, that a lost null version and all that it replaced are given up.</summary>
    /// <remarks>The writes that have lost a conflict against it stay, because no client has replaced them.</remarks>
    /// <param name="name">The version.</param>
    /// <param name="value">Its record.</param>
    /// <param name="sparesCopies">Whether only what it replaced is removed at the other sites.</param>
    /// <param name="cancellationToken">The removal may be recorded.</param>
    /// <returns>Whether a loser of a conflict may now take its place.</returns>
    internal async ValueTask<bool> RememberLossAsync(
        SlotName name, RegisterValue value, bool sparesCopies, CancellationToken cancellationToken)
    {
        if (!name.Slot.IsNull || View is null || (await _records.FindAsync(cancellationToken)).Demand() is not { } site
            || !site.Shares(name.Bucket))
        {
            return false;
        }

        Lineage lineage = VersionRecordCodec.DecodeFields(value.Body.Span).Lineage;
        Ballot[] losers = [.. lineage.Hidden.Select(id => id.Birth).Where(birth => birth != value.Birth)];
        SlotState removal = ObjectWrites.RemovalOf(site.Id, name, value);
        SiteVector removed = losers.Concat(sparesCopies ? [value.Birth] : []).Aggregate(removal.Vector, (all, one) => all.Without(one));
        new ObjectResult<bool>(await _records.KeepRemovalAsync(removal with { Vector = removed }, cancellationToken), true).Demand();
        return losers.Length > 0;
    }

    private SlotMerge CreateMerge(MergeRequest request) =>
        new(_engine, _records, _reader, request) { Buckets = _bucketWrites, Keys = _keys, Parity = _parity, Walk = _walk };

    private async ValueTask<string?> FindNameAsync(BucketId id, CancellationToken cancellationToken)
    {
        if (!_names.ContainsKey(id))
        {
            (await _buckets.ListAllAsync(cancellationToken)).Demand().ForEach(found => _names[found.Id] = found.Name);
        }

        return _names.GetOrAdd(id, (string?)null);
    }
}

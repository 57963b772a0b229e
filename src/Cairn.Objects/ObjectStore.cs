using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Buckets.Settings;
using Cairn.Objects.Changes;
using Cairn.Objects.Checks;
using Cairn.Objects.Commit;
using Cairn.Objects.Data;
using Cairn.Objects.Documents;
using Cairn.Objects.Encryption;
using Cairn.Objects.Events;
using Cairn.Objects.Healing;
using Cairn.Objects.Jobs;
using Cairn.Objects.Layout;
using Cairn.Objects.Lifecycle;
using Cairn.Objects.Listing;
using Cairn.Objects.Locks;
using Cairn.Objects.Multipart;
using Cairn.Objects.Partitions;
using Cairn.Objects.Passes;
using Cairn.Objects.Quorum;
using Cairn.Objects.Rebalance;
using Cairn.Objects.Records;
using Cairn.Objects.Replicas;
using Cairn.Objects.Scanning;
using Cairn.Objects.Scrub;
using Cairn.Objects.Usage;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;

namespace Cairn.Objects;

/// <summary>The store: buckets, versions, uploads and listings over many drives. The only way for protocols to storage.</summary>
/// <remarks>
/// Durability: a success means that record and data are fsynced on the write quorum of drives.
/// Consistency: linearizable per key; a listing that starts after a write's success shows it (docs/consistency.md).
/// Failure: expected outcomes are ObjectError values; a request body's own exceptions pass through.
/// Concurrency: any caller, any number at once.
/// Cancellation: a write may or may not have taken effect.
/// </remarks>
public sealed class ObjectStore : IAsyncDisposable
{
    private readonly StoreEngine _engine;
    private readonly VersionRequirement _requirement;
    private readonly BucketCatalog _catalog;
    private readonly ObjectKeys _keys;
    private readonly BucketSettingsCatalog _settings;
    private readonly BucketRemoval _bucketRemoval;
    private readonly BucketWrites _buckets;
    private readonly VersionReader _reader;
    private readonly OriginWriter _origins;
    private readonly OriginChanger _originChanger;
    private readonly VersionWriter _writer;
    private readonly VersionRemover _remover;
    private readonly VersionCopier _copier;
    private readonly VersionChanger _changer;
    private readonly VersionLocker _locker;
    private readonly ObjectLister _objectLister;
    private readonly VersionLister _versionLister;
    private readonly UploadLister _uploadLister;
    private readonly UploadCatalog _uploads;
    private readonly UploadReader _uploadReader;
    private readonly PartWriter _parts;
    private readonly UploadCompletion _completion;
    private readonly UploadAbort _abort;
    private readonly CrashSweep _sweep;
    private readonly Healer _healer;
    private readonly StoreCheck _check;
    private readonly IReadOnlyCollection<DriveId>? _ownDrives;
    private readonly IReadOnlyList<DriveBay> _bays;
    private readonly ILayoutRegister? _register;
    private readonly HealPace _healPace;
    private volatile VersionPass[] _passes = [];
    private LifecycleWork? _lifecycle;
    private VersionPass? _rotations;
    private LayoutMover? _mover;

    private ObjectStore(StoreEngine engine, ObjectStoreParts parts)
    {
        _engine = engine;
        RegisterQuorum registers = engine.Quorum;
        DataStore data = engine.Data;
        UploadRemover uploadRemover = new(registers);
        _catalog = new BucketCatalog(registers, engine.Environment, parts.Peers);
        _requirement = new VersionRequirement(engine, parts.Register);
        Documents = new DocumentCatalog(engine, parts.Peers, _requirement);
        Changes = new ChangeLog(engine, Documents, _requirement, parts.Peers);
        engine.Commits.KindOf = Changes.KindOf;
        engine.Commits.IsFollowed = Changes.IsFollowedAsync;
        _settings = new BucketSettingsCatalog(_catalog, Documents);
        Usage = new UsageCatalog(engine, Documents, Changes, _catalog);
        QuotaGuard quotas = new(engine, Usage);
        Events = new EventCatalog(engine, Documents, Changes, _catalog, _settings);
        _bucketRemoval = new BucketRemoval(
            registers, _catalog, _settings, new BucketGates(engine), new VacancyCheck(engine), uploadRemover);
        _buckets = new BucketWrites(_catalog, _bucketRemoval);
        SiteRecords site = new(engine, Documents, _catalog, _requirement);
        Replicas = new ReplicaCatalog(engine, Documents, _catalog, _buckets, _requirement, site)
        {
            Buckets = new BucketItems(engine, site, _catalog, _settings, _buckets, _bucketRemoval),
        };
        ObjectWrites writes = Replicas.ClientWrites;

        _keys = new ObjectKeys(parts.MasterKeys, engine.Environment.Entropy, _requirement);
        _reader = new VersionReader(registers, data, _catalog, _keys);
        KeyVersions versions = new(registers);
        _origins = new OriginWriter(registers, writes, versions, _buckets, _requirement, engine.Clock, engine.Environment.Time);
        _writer = new VersionWriter(writes, data, _buckets, _keys, _origins, _requirement, quotas, engine.Clock);
        _remover = new VersionRemover(writes, _buckets, engine.Environment.Time);
        _copier = new VersionCopier(writes, _buckets, _reader, _writer, _keys, _requirement);
        _changer = new VersionChanger(writes, _buckets);
        _originChanger = new OriginChanger(_buckets, _changer, engine.Environment.Time);
        _locker = new VersionLocker(_buckets, _changer, engine.Environment.Time);

        _objectLister = new ObjectLister(registers, _catalog);
        _versionLister = new VersionLister(registers, _catalog);
        _uploadLister = new UploadLister(registers, _catalog);

        _uploads = new UploadCatalog(registers, engine.Clock, _origins, _buckets, _keys, _requirement);
        UploadWithdrawal withdrawal = new(registers, versions, _uploads, uploadRemover);
        _uploadReader = new UploadReader(_catalog, _uploads, _keys);
        _parts = new PartWriter(registers, data, _buckets, _uploads, _keys, quotas);
        _completion = new UploadCompletion(writes, engine.Clock, _origins, _buckets, _uploads, withdrawal, uploadRemover, quotas)
        {
            SmallestPart = parts.SmallestPart,
        };
        _abort = new UploadAbort(_buckets, _uploads, withdrawal, uploadRemover);
        _sweep = new CrashSweep(engine, _bucketRemoval, new UploadSweep(registers, _uploads, uploadRemover));
        MasterKeys = parts.MasterKeys;
        Transfers = new TransferMemory(engine, hasOtherNodes: parts.Peers is not null);
        _ownDrives = parts.OwnDrives;
        _bays = parts.Bays;
        _register = parts.Register;
        _healer = new Healer(engine, parts.HealPace);
        _check = new StoreCheck(engine, parts.HealPace, _keys);
        _healPace = parts.HealPace;
    }

    /// <summary>Composes a store over open drives, and ends in the background what a crash has left unfinished.</summary>
    /// <exception cref="ArgumentException">A drive is not part of the layout.</exception>
    public static ObjectStore Open(ObjectStoreParts parts)
    {
        ArgumentNullException.ThrowIfNull(parts);
        StoreEngine engine = new(
            parts.Layout, parts.Drives, new RecordPieces(), parts.Environment, parts.Options, parts.Logger);
        Nearness.Measure(engine, parts.OwnDrives);
        ObjectStore store = new(engine, parts);
        engine.Background.Start(store._sweep.RunAsync);
        engine.Background.Start(new PendingWatch(engine).RunAsync);
        engine.Background.Start(new ChangeMerger(engine, store.Changes).RunAsync);
        store.Follow(parts.Drives);
        return store;
    }

    /// <summary>Hold this during a client request: rebuilds slow down while any is active.</summary>
    public ClientTime Clients => _engine.Clients;

    /// <summary>Null: this store has none, and encrypts nothing.</summary>
    public IMasterKeys? MasterKeys { get; }

    /// <summary>Users, policies and whatever else the system itself has to remember.</summary>
    public DocumentCatalog Documents { get; }

    /// <summary>What was written and removed, for those who follow the store.</summary>
    public ChangeLog Changes { get; }

    /// <summary>Sizes of buckets and prefixes.</summary>
    public UsageCatalog Usage { get; }

    /// <summary>Tells webhooks and listeners of new and removed objects.</summary>
    public EventCatalog Events { get; }

    /// <summary>Followers that copy objects to other S3 servers.</summary>
    public TargetFollowers Targets => field ??= new(Changes, Documents, _requirement);

    /// <summary>The store as other sites see it.</summary>
    public ReplicaCatalog Replicas { get; }

    /// <summary>Makes a bucket. BucketAlreadyExists carries the existing one.</summary>
    public ValueTask<ObjectResult<BucketDescription>> CreateBucketAsync(
        string bucket, CancellationToken cancellationToken) =>
        CreateBucketAsync(new NewBucket(bucket), cancellationToken);

    /// <summary>The same, with what the new bucket has from the start.</summary>
    /// <returns>
    /// Also NodesOutdated: a node does not know owners or object lock yet (<see cref="AllowOwnersAsync"/> and
    /// <see cref="AllowLocksAsync"/> say which).
    /// </returns>
    public async ValueTask<ObjectResult<BucketDescription>> CreateBucketAsync(NewBucket bucket, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(bucket);
        bool isKnown = (bucket.Owner.Length == 0 || await AllowOwnersAsync(cancellationToken) is null)
            && (!bucket.HasLock || await AllowLocksAsync(cancellationToken) is null);
        return isKnown
            ? await ChangeBucketAsync(bucket.Name, () => _buckets.CreateAsync(bucket, cancellationToken), cancellationToken)
            : ObjectError.NodesOutdated;
    }

    /// <summary>Has every node agree that buckets can belong to other accounts; there is no way back to programs that know none.</summary>
    /// <returns>Null: they can. Otherwise, in a sentence, what is in the way and what to do.</returns>
    public ValueTask<string?> AllowOwnersAsync(CancellationToken cancellationToken) =>
        _requirement.EnsureAsync(ProtocolRange.WithOwners, cancellationToken);

    /// <summary>A bucket with its versioning and tags. Cached in memory: cheap enough for every request.</summary>
    public ValueTask<ObjectResult<BucketDescription>> GetBucketAsync(
        BucketRef bucket, CancellationToken cancellationToken) =>
        _buckets.FindAsync(bucket, cancellationToken);

    /// <summary>Buckets by name, after a name, with a prefix.</summary>
    /// <returns>Up to limit buckets, and the name to go on behind (null at the end).</returns>
    public ValueTask<ObjectResult<BucketPage>> ListBucketsAsync(
        string prefix, string after, int limit, CancellationToken cancellationToken) =>
        _catalog.ListAsync(prefix, after, limit, cancellationToken);

    /// <summary>Changes settings atomically. The change is pure and may be called again.</summary>
    public ValueTask<ObjectResult<BucketDescription>> UpdateBucketAsync(
        BucketRef bucket,
        Func<BucketDescription, BucketDescription> change,
        CancellationToken cancellationToken) =>
        ChangeBucketAsync(bucket.Name, () => _buckets.UpdateAsync(bucket, change, cancellationToken), cancellationToken);

    /// <summary>Lets versions of a bucket be locked from now on, or changes the retention that new ones get.</summary>
    /// <returns>Also VersioningRequired, and NodesOutdated (<see cref="AllowLocksAsync"/> says which node).</returns>
    public async ValueTask<ObjectResult<BucketDescription>> SetLockAsync(
        BucketRef bucket, BucketLock bucketLock, CancellationToken cancellationToken)
    {
        // What is refused anyhow must not end the way back to older releases.
        ObjectResult<BucketDescription> found = await _buckets.FindAsync(bucket, cancellationToken);
        return !found.IsOk ? found
            : found.Value.Versioning != BucketVersioning.Enabled ? ObjectError.VersioningRequired
            : await AllowLocksAsync(cancellationToken) is not null ? ObjectError.NodesOutdated
            : await UpdateBucketAsync(bucket, present => present with { Lock = bucketLock }, cancellationToken);
    }

    /// <summary>As AllowOwnersAsync, for object lock.</summary>
    public ValueTask<string?> AllowLocksAsync(CancellationToken cancellationToken) =>
        _requirement.EnsureAsync(ProtocolRange.WithLocks, cancellationToken);

    /// <summary>As AllowOwnersAsync, for encrypted objects.</summary>
    public ValueTask<string?> AllowEncryptionAsync(CancellationToken cancellationToken) =>
        _requirement.EnsureAsync(ProtocolRange.WithEncryption, cancellationToken);

    /// <summary>Whether this node can encrypt so.</summary>
    /// <returns>None, NoMasterKey, UnknownMasterKey or a quorum error.</returns>
    public ValueTask<ObjectError> CheckEncryptionAsync(EncryptionRequest request, CancellationToken cancellationToken) =>
        _keys.CheckAsync(request, cancellationToken);

    /// <summary>A bucket's other settings, as cheap; None where nothing is set.</summary>
    /// <exception cref="RecordFormatException">A newer release wrote them.</exception>
    public ValueTask<ObjectResult<BucketSettings>> GetBucketSettingsAsync(
        BucketDescription bucket, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(bucket);
        return _settings.FindAsync(bucket, cancellationToken);
    }

    /// <summary>Changes a bucket's other settings atomically. The change is pure and may be called again.</summary>
    /// <returns>None, NoSuchBucket, NodesOutdated with the problem, or a quorum error.</returns>
    public ValueTask<DocumentResult> UpdateBucketSettingsAsync(
        BucketRef bucket, Func<BucketSettings, BucketSettings> change, CancellationToken cancellationToken) =>
        Replicas.ClientWrites.ChangeBucketAsync<DocumentResult>(
            bucket.Name,
            () => _settings.UpdateAsync(bucket, change, cancellationToken),
            (result => result.Error, error => new DocumentResult(error)),
            cancellationToken);

    /// <summary>Removes an empty bucket; unfinished uploads do not keep it. No acknowledged object can be lost to it.</summary>
    /// <returns>None, NoSuchBucket, BucketNotEmpty or a quorum error.</returns>
    public ValueTask<ObjectError> DeleteBucketAsync(BucketRef bucket, CancellationToken cancellationToken) =>
        Replicas.ClientWrites.ChangeBucketAsync<ObjectError>(
            bucket.Name, () => _bucketRemoval.DeleteAsync(bucket, cancellationToken), (error => error, error => error), cancellationToken);

    /// <summary>Puts a new version (or replaces the null version), conditionally if asked.</summary>
    public ValueTask<ObjectResult<PutReceipt>> PutAsync(
        PutRequest request, IObjectBody body, CancellationToken cancellationToken) =>
        _writer.PutAsync(request, body, cancellationToken);

    /// <summary>Puts a delete marker that was made in another store. One that is here already is a success.</summary>
    /// <returns>Also VersioningRequired, DateAhead and NodesOutdated, as for a version of another store.</returns>
    public ValueTask<ObjectResult<DeleteReceipt>> PutMarkerAsync(
        BucketRef bucket, string key, VersionOrigin origin, CancellationToken cancellationToken) =>
        _origins.PutMarkerAsync(bucket, key, origin, cancellationToken);

    /// <summary>Gives a version the headers, tags, retention and legal hold that it has in the store which handed it over.</summary>
    /// <param name="request">All of them.</param>
    /// <param name="version">The version.</param>
    /// <param name="endsRetention">Where the request has no retention: the other store says that there is none.</param>
    /// <param name="bypassesGovernance">As for SetRetentionAsync.</param>
    /// <param name="cancellationToken">The change may or may not take effect.</param>
    /// <returns>As SetRetentionAsync.</returns>
    public ValueTask<ObjectResult<ObjectDescription>> FollowChangeAsync(
        PutRequest request, VersionId version, bool endsRetention, bool bypassesGovernance, CancellationToken cancellationToken) =>
        _originChanger.ChangeAsync(request, version, endsRetention, bypassesGovernance, cancellationToken);

    /// <summary>Finds a version by the id that another store gave it. Slow where the key has thousands of versions.</summary>
    /// <returns>The id under which all other methods know it; or NoSuchVersion.</returns>
    public ValueTask<ObjectResult<VersionId>> FindVersionAsync(
        BucketRef bucket, string key, Guid origin, CancellationToken cancellationToken) =>
        _origins.FindAsync(bucket, key, origin, cancellationToken);

    /// <summary>As AllowOwnersAsync, for versions of another store.</summary>
    public ValueTask<string?> AllowOriginsAsync(CancellationToken cancellationToken) =>
        _requirement.EnsureAsync(ProtocolRange.WithOrigins, cancellationToken);

    /// <summary>Copies on the server side; a self-copy that only replaces metadata does not move bytes.</summary>
    public ValueTask<ObjectResult<PutReceipt>> CopyAsync(CopyRequest request, CancellationToken cancellationToken) =>
        _copier.CopyAsync(request, cancellationToken);

    /// <summary>Metadata of a version; null: of the current one.</summary>
    /// <returns>NoSuchKey and VersionIsDeleteMarker carry the delete marker's description where there is one.</returns>
    public ValueTask<ObjectResult<ObjectDescription>> DescribeAsync(
        BucketRef bucket, string key, VersionId? version, CancellationToken cancellationToken) =>
        _reader.DescribeAsync(bucket, key, version, cancellationToken);

    /// <summary>Opens a version for reading; null: the current one. Dispose the reader.</summary>
    /// <returns>As DescribeAsync; the delete marker is in the reader's description.</returns>
    public ValueTask<ObjectResult<ObjectReader>> OpenAsync(
        BucketRef bucket, string key, VersionId? version, CancellationToken cancellationToken) =>
        _reader.OpenAsync(bucket, key, version, cancellationToken);

    /// <summary>
    /// Without a version: removes the null version (unversioned bucket) or puts a delete marker. With one: removes it.
    /// What is not there is deleted successfully.
    /// </summary>
    public ValueTask<ObjectResult<DeleteReceipt>> DeleteAsync(
        BucketRef bucket,
        string key,
        VersionId? version,
        WriteCondition? condition,
        CancellationToken cancellationToken) =>
        DeleteAsync(bucket, key, version, condition, bypassesGovernance: false, cancellationToken);

    /// <summary>The same, and if asked also of a version that is kept in governance mode.</summary>
    /// <returns>Also VersionLocked.</returns>
    public ValueTask<ObjectResult<DeleteReceipt>> DeleteAsync(
        BucketRef bucket,
        string key,
        VersionId? version,
        WriteCondition? condition,
        bool bypassesGovernance,
        CancellationToken cancellationToken) =>
        _remover.DeleteAsync(bucket, key, version, condition, bypassesGovernance, cancellationToken);

    /// <summary>Keeps a version (null: the current one) until a time; null: no longer.</summary>
    /// <returns>As SetTagsAsync; NoObjectLock; NullVersion; or VersionLocked when it would be kept less than now.</returns>
    public ValueTask<ObjectResult<ObjectDescription>> SetRetentionAsync(
        BucketRef bucket,
        string key,
        VersionId? version,
        Retention? retention,
        bool bypassesGovernance,
        CancellationToken cancellationToken) =>
        _locker.SetRetentionAsync(bucket, key, version, retention, bypassesGovernance, cancellationToken);

    /// <summary>Keeps a version (null: the current one) until the hold is lifted, or lifts it.</summary>
    /// <returns>As SetTagsAsync; NoObjectLock; or NullVersion.</returns>
    public ValueTask<ObjectResult<ObjectDescription>> SetLegalHoldAsync(
        BucketRef bucket, string key, VersionId? version, bool isHeld, CancellationToken cancellationToken) =>
        _locker.SetLegalHoldAsync(bucket, key, version, isHeld, cancellationToken);

    /// <summary>Replaces the tags of a version (null: the current one); empty removes them.</summary>
    public ValueTask<ObjectResult<ObjectDescription>> SetTagsAsync(
        BucketRef bucket,
        string key,
        VersionId? version,
        IReadOnlyList<KeyValuePair<string, string>> tags,
        CancellationToken cancellationToken) =>
        SetTagsAsync(bucket, key, version, tags, present: null, cancellationToken);

    /// <summary>The same, if the version has certain tags now; else Conflict.</summary>
    public ValueTask<ObjectResult<ObjectDescription>> SetTagsAsync(
        BucketRef bucket,
        string key,
        VersionId? version,
        IReadOnlyList<KeyValuePair<string, string>> tags,
        IReadOnlyList<KeyValuePair<string, string>>? present,
        CancellationToken cancellationToken) => _changer.ChangeAsync(
            bucket,
            key,
            version,
            record => present is null || record.Tags.SequenceEqual(present) ? record with { Tags = tags } : ObjectError.Conflict,
            cancellationToken);

    /// <summary>Gives a version (null: the current one) another access control list.</summary>
    /// <returns>As SetTagsAsync; NodesOutdated; or Conflict when the version has another list than the change names.</returns>
    public async ValueTask<ObjectResult<ObjectDescription>> SetAclAsync(
        BucketRef bucket, string key, VersionId? version, AclChange change, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(change);
        return change.Acl is null || await _requirement.AllowsFieldsAsync(cancellationToken)
            ? await _changer.ChangeAsync(bucket, key, version, record => record.With(change), cancellationToken)
            : ObjectError.NodesOutdated;
    }

    /// <summary>As AllowOwnersAsync, for access control lists of objects.</summary>
    public ValueTask<string?> AllowAclsAsync(CancellationToken cancellationToken) =>
        _requirement.EnsureAsync(ProtocolRange.WithFields, cancellationToken);

    public ValueTask<ObjectResult<ObjectPage>> ListAsync(ObjectQuery query, CancellationToken cancellationToken) =>
        _objectLister.ListAsync(query, cancellationToken);

    public ValueTask<ObjectResult<VersionPage>> ListVersionsAsync(
        VersionQuery query, CancellationToken cancellationToken) =>
        _versionLister.ListAsync(query, cancellationToken);

    /// <summary>Begins a multipart upload. The request's condition is not used.</summary>
    public ValueTask<ObjectResult<UploadDescription>> CreateUploadAsync(
        PutRequest request,
        ChecksumAlgorithm? checksum,
        ChecksumType? checksumType,
        CancellationToken cancellationToken) =>
        _uploads.CreateAsync(request, checksum, checksumType, cancellationToken);

    /// <summary>The upload, to know its checksum before a part's body is read.</summary>
    public ValueTask<ObjectResult<UploadDescription>> GetUploadAsync(
        BucketRef bucket, string key, string uploadId, CancellationToken cancellationToken) =>
        _uploadReader.GetAsync(bucket, key, uploadId, cancellationToken);

    /// <summary>Stores a part, replacing an earlier one of the number (1..10,000, checked by the caller).</summary>
    public ValueTask<ObjectResult<ObjectPart>> PutPartAsync(
        BucketRef bucket,
        string key,
        string uploadId,
        int partNumber,
        IObjectBody body,
        CancellationToken cancellationToken) =>
        PutPartAsync(new PartRequest(bucket, key, uploadId, partNumber), body, cancellationToken);

    /// <summary>The same for an upload that is encrypted with a key of the client's.</summary>
    /// <returns>Also CustomerKeyRequired, CustomerKeyWrong, CustomerKeyNotUsed and MasterKeyMissing.</returns>
    public ValueTask<ObjectResult<ObjectPart>> PutPartAsync(
        PartRequest request, IObjectBody body, CancellationToken cancellationToken) =>
        _parts.PutAsync(request, body, cancellationToken);

    /// <summary>
    /// Turns parts into a version. Repeating a completion that succeeded answers its receipt again. After a failed
    /// condition the upload stays.
    /// </summary>
    public ValueTask<ObjectResult<PutReceipt>> CompleteUploadAsync(
        CompleteRequest request, CancellationToken cancellationToken) =>
        _completion.CompleteAsync(request, cancellationToken);

    /// <summary>Drops an upload and its parts. A completion and an abort at once leave one outcome.</summary>
    public ValueTask<ObjectError> AbortUploadAsync(
        BucketRef bucket, string key, string uploadId, CancellationToken cancellationToken) =>
        _abort.AbortAsync(bucket, key, uploadId, cancellationToken);

    /// <summary>Parts behind a number, at most limit.</summary>
    public ValueTask<ObjectResult<PartPage>> ListPartsAsync(
        BucketRef bucket, string key, string uploadId, int after, int limit, CancellationToken cancellationToken) =>
        _uploadReader.ListPartsAsync(bucket, key, uploadId, after, limit, cancellationToken);

    public ValueTask<ObjectResult<UploadPage>> ListUploadsAsync(
        UploadQuery query, CancellationToken cancellationToken) =>
        _uploadLister.ListAsync(query, cancellationToken);

    /// <summary>Called when healing of a drive begins and ends; the handler must return at once.</summary>
    public event Action<DriveHealStatus>? Healing
    {
        add => _healer.Changed += value;
        remove => _healer.Changed -= value;
    }

    /// <summary>A drive came, returned or went: what it missed is brought.</summary>
    public void OnDriveChanged() => _healer.OnDriveChanged();

    /// <summary>
    /// Drives whose nodes were found silent, or are about to go: until the next call all others are asked first, and a
    /// write that has its quorum without them counts as missed by them. Never changes what a quorum is.
    /// </summary>
    public void SetDoubted(IReadOnlyCollection<DriveId> drives)
    {
        ArgumentNullException.ThrowIfNull(drives);
        foreach (DriveHandle drive in _engine.Drives)
        {
            drive.Timing.IsDoubted = drives.Contains(drive.Id);
        }
    }

    /// <summary>Has a version looked at on every drive and repaired where it is damaged. Takes no time.</summary>
    public void RequestRepair(RegisterKey key, VersionId slot) => _engine.Repairs.Add(new RepairTicket(key, slot));

    /// <summary>Another node has changed a bucket or a document.</summary>
    /// <param name="record">As ICachePeers was told.</param>
    public void Forget(string record)
    {
        ArgumentNullException.ThrowIfNull(record);
        if (record.StartsWith(DocumentCatalog.Mark))
        {
            string document = record[1..];
            Documents.Forget(document);
            Array.Find(_passes, pass => pass.Document == document)?.Want();
        }
        else if (record == ChangeNews.Record)
        {
            Changes.News.Receive();
        }
        else
        {
            _catalog.Forget(record);
        }
    }

    /// <summary>Works by a newer layout from now on.</summary>
    /// <param name="layout">The new one.</param>
    /// <param name="arrived">The drives that are new in it; the store disposes them, and those that left.</param>
    /// <returns>When operations that began by the former layout have ended, or a limit is over.</returns>
    /// <exception cref="ArgumentException">
    /// Something else than drives and placement has changed, or a drive was not given.
    /// </exception>
    public async ValueTask TakeLayoutAsync(StoreLayout layout, IReadOnlyList<IDrive> arrived)
    {
        (StorePlacement former, IReadOnlyList<IDrive> left) = _engine.TakeLayout(layout, arrived);
        Nearness.Measure(_engine, _ownDrives);
        _healer.TakeDrives();
        Follow(arrived);
        try
        {
            await former.LeftAsync().WaitAsync(_engine.Options.NewerLayoutPatience, _engine.Environment.Time);
        }
        catch (TimeoutException)
        {
            // They will be refused by drives that have shut their layout out, as if these were away.
        }

        foreach (IDrive drive in left)
        {
            await drive.DisposeAsync();
        }
    }

    /// <summary>Whether reads and writes find their quorums now. Asks drives for their room, and waits half a second at most.</summary>
    /// <param name="withoutOwnDrives">As if this node were away.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async ValueTask<QuorumStatus> ReadQuorumStatusAsync(bool withoutOwnDrives, CancellationToken cancellationToken)
    {
        await _engine.Usages.RefreshAsync(cancellationToken);
        return QuorumCount.Of(_engine, withoutOwnDrives);
    }

    /// <summary>Called when a drive refused a call because the call was made by a layout that is over; must return at once.</summary>
    public Action Outdated
    {
        set => _engine.Outdated = value;
    }

    /// <summary>
    /// Told once when a drive is set aside because it lags or is silent, as far as this node can tell, and once (None) when
    /// it has answered in time again; must return at once.
    /// </summary>
    public Action<DriveId, AsideReason> AsideChanged
    {
        set => _engine.AsideChanged = value;
    }

    /// <summary>
    /// Told of each drive on which something damaged or lost was replaced, and of the object that it belongs to; must return
    /// at once.
    /// </summary>
    public Action<DriveId, string> Repaired
    {
        set => _engine.Repaired = value;
    }

    /// <summary>Reads the drives of this node through once in a while, until the store is closed.</summary>
    public void StartScrubbing(IEnumerable<DriveBay> bays, ScrubOptions options)
    {
        ArgumentNullException.ThrowIfNull(bays);
        ArgumentNullException.ThrowIfNull(options);
        foreach (DriveBay bay in options.Period > TimeSpan.Zero ? bays : [])
        {
            Job job = _engine.Jobs.Add("scrub", bay.Id.ToString());
            DriveScrubbing scrubbing = new(bay, this, options, _engine.Environment.Time, _engine.Jobs.Logger);
            job.Measure = scrubbing.Measure;
            _engine.Background.Start(stopping => job.RunAsync(scrubbing.TakeTurnAsync, stopping));
        }
    }

    /// <summary>Takes part in moving partitions to where the layout wants them, until the store is closed.</summary>
    /// <param name="node">This node, as the layout calls it.</param>
    /// <param name="pace">How much of the store's strength the moves may take.</param>
    public void StartMoving(string node, MovePace pace)
    {
        ILayoutRegister register = _register ?? throw new InvalidOperationException("The layout of this store never changes.");
        _mover = new LayoutMover(_engine, register, node, pace);
        StartJob("move", _mover.TakeTurnAsync);
    }

    /// <summary>Does steps in the background until one finds nothing left, or the store is closed.</summary>
    /// <param name="name">The kind of work, in one word for operators and their scripts.</param>
    /// <param name="step">Returns the pause before the next step; null: nothing is left. What it throws has it tried again.</param>
    public void StartJob(string name, Func<CancellationToken, ValueTask<TimeSpan?>> step)
    {
        Job job = _engine.Jobs.Add(name);
        _engine.Background.Start(stopping => job.RunAsync(step, stopping));
    }

    /// <summary>Does a step each time a wait ends, until the store is closed. The job is idle while it waits.</summary>
    internal void StartWatch(string name, Func<CancellationToken, Task> wait, Func<CancellationToken, ValueTask> step)
    {
        Job job = _engine.Jobs.Add(name);
        _engine.Background.Start(async stopping =>
        {
            while (true)
            {
                await wait(stopping);
                await job.RunAsync(RunOnceAsync, stopping);
            }
        });

        async ValueTask<TimeSpan?> RunOnceAsync(CancellationToken stopping)
        {
            await step(stopping);
            return null;
        }
    }

    /// <summary>Lets objects go by the rules of their buckets, every day after midnight UTC, until the store is closed.</summary>
    public void StartLifecycle(LifecycleParts parts)
    {
        ArgumentNullException.ThrowIfNull(parts);
        _lifecycle =
            new LifecycleWork(_engine, parts, _catalog, _settings, new VersionExpiry(Replicas.OwnWrites, _buckets), _abort, AddPass);
    }

    /// <summary>Tells what would go from a bucket at the next midnight, a part of the bucket at a time.</summary>
    /// <param name="bucket">The bucket.</param>
    /// <param name="from">The Next of the last part; empty for the first one.</param>
    /// <param name="draft">Rules to judge by instead of the bucket's own, which stay as they are.</param>
    /// <param name="cancellationToken">Nothing is changed in any case.</param>
    /// <exception cref="FormatException">That was the Next of no part.</exception>
    /// <exception cref="IOException">Too few drives answer.</exception>
    public ValueTask<ObjectResult<LifecycleForecast>> ForecastLifecycleAsync(
        BucketRef bucket, string from, LifecycleRules? draft, CancellationToken cancellationToken) => _lifecycle is { } lifecycle
            ? lifecycle.ForecastAsync(bucket, from, draft, cancellationToken)
            : throw new InvalidOperationException("Lifecycle processing was not started.");

    /// <summary>Takes part in rotations of master keys, also in one that goes on, until the store is closed.</summary>
    /// <param name="clockDeviation">As LifecycleParts.ClockDeviation.</param>
    public void StartRotations(Func<TimeSpan?>? clockDeviation = null) =>
        _rotations = AddPass(new RotationVisitor(
            _keys, new VersionChanger(Replicas.OwnWrites, _buckets), _uploads, new ClockGuard(_engine, clockDeviation)));

    /// <summary>Has all nodes encrypt data keys with another master key, unless a rotation goes on. It ends whoever is killed.</summary>
    /// <returns>The rotation that there is now; or as a change of a document.</returns>
    public ValueTask<ObjectResult<PassStatus>> RotateAsync(RotationPlan plan, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(plan);
        return Rotations.StartAsync(plan.ToString(), cancellationToken);
    }

    /// <summary>The rotation that goes on, or the last one; its Run is a RotationPlan.</summary>
    /// <remarks>Also before this node takes part: it looks at its master keys first.</remarks>
    /// <returns>Also NoSuchDocument: there was none.</returns>
    public ValueTask<ObjectResult<PassStatus>> ReadRotationAsync(CancellationToken cancellationToken) =>
        VersionPass.ReadStatusAsync(Documents, RotationVisitor.PassName, cancellationToken);

    private VersionPass Rotations => _rotations ?? throw new InvalidOperationException("This node does not take part in key rotations.");

    /// <summary>Lets this node take part in the passes of a kind, also in one that goes on. Called while the store is composed.</summary>
    internal VersionPass AddPass(IPassVisitor visitor)
    {
        VersionPass pass = new(_engine, Documents, _catalog, visitor, new PassPace(), _healPace);
        _passes = [.. _passes, pass];
        pass.Want();
        return pass;
    }

    internal VersionPass? FindPass(string name) => Array.Find(_passes, pass => pass.Name == name);

    /// <summary>What this node has moved since it began with the present change.</summary>
    public MoveCounts MoveCounts => _mover?.Progress.Counts ?? default;

    /// <summary>Estimates the memory that reads and writes need.</summary>
    public TransferMemory Transfers { get; }

    /// <summary>The layout that this node works by.</summary>
    public StoreLayout Layout => _engine.Layout;

    /// <summary>Everything that goes on in the background on this node, and how it stands.</summary>
    public IReadOnlyList<JobStatus> GetJobs() => _engine.Jobs.GetStatus();

    /// <summary>Has the drives of this node looked through now, unless that goes on already.</summary>
    /// <returns>The check that goes on.</returns>
    public CheckReport StartCheck(CheckRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        return _check.Start(request);
    }

    /// <summary>The check that goes on, or the last one; null when there was none since the start.</summary>
    public CheckReport? GetCheck() => _check.GetReport();

    /// <summary>This node's drives by their places, also those that cannot be opened.</summary>
    public IReadOnlyList<OwnDriveStatus> GetOwnDrives() =>
        [.. _bays.Select(bay => new OwnDriveStatus(bay.Id.ToString(), bay.Name, bay.Problem))];

    /// <summary>A file of this node on its own drives.</summary>
    public NodeDocument GetNodeDocument(string name) => new(name, _bays, _engine.Environment.Time);

    /// <summary>How healing stands.</summary>
    public HealStatus GetHealStatus() => _healer.GetStatus();

    /// <summary>Ends background work and closes the drives.</summary>
    public ValueTask DisposeAsync() => _engine.DisposeAsync();

    private ValueTask<ObjectResult<BucketDescription>> ChangeBucketAsync(
        string bucket, Func<ValueTask<ObjectResult<BucketDescription>>> change, CancellationToken cancellationToken) =>
        Replicas.ClientWrites.ChangeBucketAsync(bucket, change, (result => result.Error, error => error), cancellationToken);

    // Followed first: what changes while they are looked at is told as well.
    private void Follow(IReadOnlyList<IDrive> drives)
    {
        foreach (IDrive drive in drives)
        {
            drive.Changed += _ => OnDriveChanged();
        }

        OnDriveChanged();
    }
}

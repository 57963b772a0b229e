using Cairn.Cluster.Transport;
using Cairn.Drives.Bays;
using Cairn.Objects.Backups;
using Cairn.Objects.Buckets;
using Cairn.Objects.Buckets.Settings;
using Cairn.Objects.Changes;
using Cairn.Objects.Clocks;
using Cairn.Objects.Documents;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Events;
using Cairn.Objects.Healing;
using Cairn.Objects.Inventory;
using Cairn.Objects.Layout;
using Cairn.Objects.Listing;
using Cairn.Objects.Locks;
using Cairn.Objects.Multipart;
using Cairn.Objects.Rebalance;
using Cairn.Objects.Recoding;
using Cairn.Objects.Records;
using Cairn.Objects.Scanning;
using Cairn.Objects.Sites;
using Cairn.Objects.Swaps;
using Cairn.Objects.Usage;
using Cairn.Objects.Versions;
using Cairn.Objects.Writes;
using Cairn.Primitives.Checksums;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Resources;

namespace Cairn.Objects.Store;

/// <summary>Buckets, versions, uploads and listings across many drives. Protocols reach storage only through this class.</summary>
/// <remarks>
/// Durability: a success means that record and data are fsynced on the write quorum of drives.
/// Consistency: linearizable per key; a listing that starts after a write's success shows it (docs/concepts/guarantees.md).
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
    private readonly PendingWatch _pending;
    private readonly ExtraParityWatch _extraParity;
    private readonly IReadOnlyList<DriveBay> _bays;

    private ObjectStore(StoreEngine engine, ObjectStoreParts parts)
    {
        _engine = engine;
        (RegisterQuorum registers, DataStore data) = (engine.Quorum, engine.Data);
        UploadRemover uploadRemover = new(engine);
        _catalog = new BucketCatalog(registers, engine.Environment, parts.Peers) { Losses = engine.Losses };
        _requirement = new VersionRequirement(engine, parts.Register);
        engine.TryAllowFallbacksAsync = token => _requirement.TryImposeAsync(ProtocolRange.WithRecovery, token);
        engine.FutureBallots = new FutureBallots(engine, _requirement);
        Documents = new DocumentCatalog(engine, parts.Peers, _requirement);
        Clock = new ClockRecord(engine, Documents, _requirement);
        Changes = new ChangeLog(engine, Documents, _requirement, parts.Peers);
        engine.Commits.KindOf = Changes.KindOf;
        engine.Commits.IsFollowed = Changes.IsFollowedAsync;
        _settings = new BucketSettingsCatalog(_catalog, Documents);
        Usage = new UsageCatalog(engine, Documents, Changes, _catalog);
        QuotaGuard quotas = new(engine, Usage, _catalog);
        Events = new EventCatalog(engine, Documents, Changes, _catalog, _settings);
        Inventories = new InventoryCatalog(engine, Changes, _catalog, _requirement);
        _bucketRemoval = new BucketRemoval(
            registers, _catalog, _settings, new BucketGates(engine), new VacancyCheck(engine), uploadRemover);
        _buckets = new BucketWrites(_catalog, _bucketRemoval);
        _keys = new ObjectKeys(parts.MasterKeys, engine.Environment.Entropy, _requirement);
        SiteRecords site = new(engine, Documents, _catalog, _requirement);
        Replicas = new ReplicaCatalog(engine, _keys, _catalog, _buckets, _requirement, site)
        {
            Buckets = new BucketItems(engine, site, _catalog, _settings, _buckets, _bucketRemoval),
        };
        Exact = new ExactCopies(engine, _catalog, site, _requirement);
        ObjectWrites writes = Replicas.ClientWrites;

        _reader = new VersionReader(registers, data, _catalog, _keys);
        _origins = new(registers, writes, new KeyVersions(registers), _buckets, _requirement, engine.Clock, engine.Environment.Time);
        ExtraParity parity = new(engine, _requirement);
        _writer = new(writes, data, _buckets, _keys, _origins, _requirement, quotas, engine.Clock) { Parity = parity };
        _remover = new VersionRemover(writes, _buckets, engine.Environment.Time);
        _copier = new VersionCopier(writes, _buckets, _reader, _writer, _keys, _requirement);
        _changer = new VersionChanger(writes, _buckets);
        _originChanger = new OriginChanger(_buckets, _changer, engine.Environment.Time);
        _locker = new VersionLocker(_buckets, _changer, engine.Environment.Time);

        _objectLister = new ObjectLister(registers, _catalog, engine.Environment.Time);
        _versionLister = new VersionLister(registers, _catalog);
        _uploadLister = new UploadLister(registers, _catalog, engine.Losses);

        _uploads = new UploadCatalog(registers, engine.Clock, _origins, _buckets, _keys, _requirement, engine.Losses);
        UploadWithdrawal withdrawal = new(registers, uploadRemover);
        _uploadReader = new UploadReader(_catalog, _uploads, _keys);
        _parts = new PartWriter(registers, data, _buckets, _uploads, _keys, quotas) { Parity = parity };
        _completion = new UploadCompletion(writes, engine.Clock, _origins, _buckets, _uploads, withdrawal, uploadRemover, quotas)
        {
            SmallestPart = parts.SmallestPart,
            IsCodeChanging = () => engine.Layout.CodeChange is not null,
            RecodeParts = new Recoder(engine).RecodePartsAsync,
        };
        _abort = new UploadAbort(_buckets, _uploads, withdrawal, uploadRemover);
        _sweep = new CrashSweep(engine, _bucketRemoval, new UploadSweep(registers, _uploads, uploadRemover));
        MasterKeys = parts.MasterKeys;
        Batches = new BatchWorkers(engine.Environment.Sizing);
        Transfers = new TransferMemory(engine, hasOtherNodes: parts.Peers is not null);
        _bays = parts.Bays;
        _extraParity = new ExtraParityWatch(engine, _requirement, parts.Peers, parts.Marks?.Bays ?? []);
        Healing = new HealingControl(engine, parts, _keys, _extraParity, _requirement);
        Jobs = new JobControl(
            engine, new JobParts(Documents, _catalog, _settings, _buckets, Replicas.OwnWrites, _keys, _uploads, _abort));
        Layouts = new LayoutControl(engine, parts, Healing, Jobs);
        _pending = new PendingWatch(engine, parity);
        Safety = new SafetyControl(engine, Healing, parts.Bays);
    }

    /// <summary>Creates a store on open drives, and finishes in the background the work that a crash interrupted.</summary>
    /// <exception cref="ArgumentException">A drive is not part of the layout.</exception>
    public static ObjectStore Open(ObjectStoreParts parts)
    {
        ArgumentNullException.ThrowIfNull(parts);
        StoreEngine engine = new(
            parts.Layout, parts.Drives, new RecordPieces(), parts.Environment, parts.Options, parts.Logger);
        Nearness.Measure(engine, parts.OwnDrives);
        RecordNames.UseFor(engine);
        parts.Marks?.Guard(engine);
        engine.Damage.Watch(parts.Marks?.Bays ?? parts.Bays);
        ObjectStore store = new(engine, parts);
        engine.Background.Start(store._sweep.RunAsync);
        engine.Background.Start(store._pending.RunAsync);
        engine.Background.Start(new ChangeMerger(engine, store.Changes).RunAsync);
        store.Healing.Follow(parts.Drives);
        store._extraParity.Start();
        if (parts.Marks is { } marks)
        {
            store.Healing.WatchSnapshots(marks);
        }

        return store;
    }

    /// <inheritdoc cref="StoreEnvironment.Sizing"/>
    public NodeSizing Sizing => _engine.Environment.Sizing;

    /// <summary>Paces background work by the progress of clients.</summary>
    public WorkPace Pace => _engine.Pace;

    /// <summary>The master keys; null if the store has none and cannot encrypt.</summary>
    public IMasterKeys? MasterKeys { get; }

    /// <summary>Reports, from memory, the master keys that objects need and this node lacks.</summary>
    public MasterKeyCoverage GetKeyCoverage() => MasterKeys?.GetCoverage() ?? MasterKeyCoverage.Complete;

    /// <summary>System state, such as users and policies.</summary>
    public DocumentCatalog Documents { get; }

    /// <summary>The time at which the store is known to have run.</summary>
    public ClockRecord Clock { get; }

    /// <summary>The log of written and deleted versions.</summary>
    public ChangeLog Changes { get; }

    /// <summary>Sizes of buckets and prefixes.</summary>
    public UsageCatalog Usage { get; }

    /// <summary>Notifies event targets and listeners of new and deleted objects.</summary>
    public EventCatalog Events { get; }

    /// <summary>The buckets that keep an inventory table and a journal table.</summary>
    public InventoryCatalog Inventories { get; }

    /// <summary>Followers that copy objects to other S3 servers.</summary>
    public TargetFollowers Targets => field ??= new(Changes, _requirement);

    public HealingControl Healing { get; }

    /// <summary>The versions that cannot be read, and what an operator can do about them.</summary>
    public LostVersions Lost => field ??= new(_engine) { Keys = _keys, Replicas = Replicas };

    public LayoutControl Layouts { get; }

    /// <summary>Computes which failures the store would survive.</summary>
    public SafetyControl Safety { get; }

    public JobControl Jobs { get; }

    /// <summary>The state that the store shares with other sites.</summary>
    public ReplicaCatalog Replicas { get; }

    /// <summary>Reads and writes records and data exactly as they are stored, for the backup of the whole store.</summary>
    public ExactCopies Exact { get; }

    /// <summary>Enables a feature if every node supports it. This prevents a rollback to releases without that feature.</summary>
    /// <returns>Null on success; otherwise a sentence with the obstacle and the remedy.</returns>
    public ValueTask<string?> RequireAsync(StoreFeature feature, CancellationToken cancellationToken) =>
        _requirement.EnsureAsync((byte)feature, cancellationToken);

    /// <summary>Whether a running node lacks a feature. This suits features that store nothing, and leaves a rollback possible.</summary>
    public ValueTask<bool> HasOlderNodeAsync(StoreFeature feature, CancellationToken cancellationToken) =>
        _requirement.HasOlderNodeAsync((byte)feature, cancellationToken);

    /// <summary>Creates a bucket. The error BucketAlreadyExists carries the existing bucket.</summary>
    public ValueTask<ObjectResult<BucketDescription>> CreateBucketAsync(
        string bucket, CancellationToken cancellationToken) =>
        CreateBucketAsync(new NewBucket(bucket), cancellationToken);

    /// <summary>Creates a bucket with an owner or other initial properties.</summary>
    /// <returns>NodesOutdated if a node does not support owners or object lock; <see cref="RequireAsync"/> names that node.</returns>
    public async ValueTask<ObjectResult<BucketDescription>> CreateBucketAsync(NewBucket bucket, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(bucket);
        bool isKnown = (bucket.Owner.Length == 0 || await RequireAsync(StoreFeature.Owners, cancellationToken) is null)
            && (!bucket.HasLock || await RequireAsync(StoreFeature.Locks, cancellationToken) is null);
        return isKnown
            ? await ChangeBucketAsync(bucket.Name, () => _buckets.CreateAsync(bucket, cancellationToken), cancellationToken)
            : ObjectError.NodesOutdated;
    }

    /// <summary>A bucket with its versioning and tags. Cached in memory: cheap enough for every request.</summary>
    public ValueTask<ObjectResult<BucketDescription>> GetBucketAsync(
        BucketRef bucket, CancellationToken cancellationToken) =>
        _buckets.FindAsync(bucket, cancellationToken);

    /// <summary>Lists the buckets that have a prefix and sort after a name.</summary>
    /// <returns>Up to limit buckets, and the name to continue after, which is null on the last page.</returns>
    public ValueTask<ObjectResult<BucketPage>> ListBucketsAsync(
        string prefix, string after, int limit, CancellationToken cancellationToken) =>
        _catalog.ListAsync(prefix, after, limit, cancellationToken);

    /// <summary>Changes settings atomically. The change is pure and may be called again.</summary>
    public ValueTask<ObjectResult<BucketDescription>> UpdateBucketAsync(
        BucketRef bucket,
        Func<BucketDescription, BucketDescription> change,
        CancellationToken cancellationToken) =>
        ChangeBucketAsync(bucket.Name, () => _buckets.UpdateAsync(bucket, change, cancellationToken), cancellationToken);

    /// <summary>Enables object lock for a bucket, or changes its default retention.</summary>
    /// <returns>Also VersioningRequired, and NodesOutdated (<see cref="RequireAsync"/> says which node).</returns>
    public async ValueTask<ObjectResult<BucketDescription>> SetLockAsync(
        BucketRef bucket, BucketLock bucketLock, CancellationToken cancellationToken)
    {
        // Check the bucket first, because enabling locks prevents a rollback even if the request is then rejected.
        ObjectResult<BucketDescription> found = await _buckets.FindAsync(bucket, cancellationToken);
        return !found.IsOk ? found
            : found.Value.Versioning != BucketVersioning.Enabled ? ObjectError.VersioningRequired
            : await RequireAsync(StoreFeature.Locks, cancellationToken) is not null ? ObjectError.NodesOutdated
            : await UpdateBucketAsync(bucket, present => present with { Lock = bucketLock }, cancellationToken);
    }

    /// <summary>Checks that this node has the master key that the request needs.</summary>
    /// <returns>None, NoMasterKey, UnknownMasterKey or a quorum error.</returns>
    public ValueTask<ObjectError> CheckEncryptionAsync(EncryptionRequest request, CancellationToken cancellationToken) =>
        _keys.CheckAsync(request, cancellationToken);

    /// <summary>Returns a bucket's remaining settings from the cache; None if nothing is set.</summary>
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

    /// <summary>Deletes an empty bucket, even if it has unfinished uploads. It never deletes an acknowledged object.</summary>
    /// <returns>None, NoSuchBucket, BucketNotEmpty or a quorum error.</returns>
    public ValueTask<ObjectError> DeleteBucketAsync(BucketRef bucket, CancellationToken cancellationToken) =>
        Replicas.ClientWrites.ChangeBucketAsync<ObjectError>(
            bucket.Name, () => _bucketRemoval.DeleteAsync(bucket, cancellationToken), (error => error, error => error), cancellationToken);

    /// <summary>Puts a new version (or replaces the null version), conditionally if asked.</summary>
    public ValueTask<ObjectResult<PutReceipt>> PutAsync(
        PutRequest request, IObjectBody body, CancellationToken cancellationToken) =>
        _writer.PutAsync(request, body, cancellationToken);

    /// <summary>Stores a delete marker from another store. It succeeds if the marker already exists.</summary>
    /// <returns>Also VersioningRequired, DateAhead and NodesOutdated, as for a version of another store.</returns>
    public ValueTask<ObjectResult<DeleteReceipt>> PutMarkerAsync(
        BucketRef bucket, string key, VersionOrigin origin, CancellationToken cancellationToken) =>
        _origins.PutMarkerAsync(bucket, key, origin, cancellationToken);

    /// <summary>Applies the headers, tags, retention and legal hold that a version has in its source store.</summary>
    /// <param name="request">The new properties.</param>
    /// <param name="version">The version.</param>
    /// <param name="endsRetention">If the request has no retention, removes the existing one.</param>
    /// <param name="bypassesGovernance">As for SetRetentionAsync.</param>
    /// <param name="cancellationToken">The change may or may not take effect.</param>
    /// <returns>As SetRetentionAsync.</returns>
    public ValueTask<ObjectResult<ObjectDescription>> FollowChangeAsync(
        PutRequest request, VersionId version, bool endsRetention, bool bypassesGovernance, CancellationToken cancellationToken) =>
        _originChanger.ChangeAsync(request, version, endsRetention, bypassesGovernance, cancellationToken);

    /// <summary>Finds a version by the id that another store gave it. Slow where the key has thousands of versions.</summary>
    /// <returns>The local id of the version, or NoSuchVersion.</returns>
    public ValueTask<ObjectResult<VersionId>> FindVersionAsync(
        BucketRef bucket, string key, Guid origin, CancellationToken cancellationToken) =>
        _origins.FindAsync(bucket, key, origin, cancellationToken);

    /// <summary>Copies on the server side; a self-copy that only replaces metadata does not move bytes.</summary>
    public ValueTask<ObjectResult<PutReceipt>> CopyAsync(CopyRequest request, CancellationToken cancellationToken) =>
        _copier.CopyAsync(request, cancellationToken);

    /// <summary>Returns the metadata of a version, or of the current version if none is given.</summary>
    /// <returns>NoSuchKey and VersionIsDeleteMarker carry the delete marker's description where there is one.</returns>
    public ValueTask<ObjectResult<ObjectDescription>> DescribeAsync(
        BucketRef bucket, string key, VersionId? version, CancellationToken cancellationToken) =>
        _reader.DescribeAsync(bucket, key, version, cancellationToken);

    /// <summary>Opens a version for reading, or the current version if none is given. Dispose the reader.</summary>
    /// <returns>As DescribeAsync; the delete marker is in the reader's description.</returns>
    public ValueTask<ObjectResult<ObjectReader>> OpenAsync(
        BucketRef bucket, string key, VersionId? version, CancellationToken cancellationToken) =>
        _reader.OpenAsync(bucket, key, version, select: null, known: null, cancellationToken);

    /// <summary>Does the same for one range, which spares the drives all other parts and saves a round trip.</summary>
    public ValueTask<ObjectResult<ObjectReader>> OpenAsync(
        BucketRef bucket, string key, VersionId? version, RangeSelector select, CancellationToken cancellationToken) =>
        _reader.OpenAsync(bucket, key, version, select, known: null, cancellationToken);

    /// <summary>
    /// Deletes the given version. Without one, deletes the null version of an unversioned bucket, or else adds a delete marker.
    /// Deleting something that does not exist succeeds.
    /// </summary>
    public ValueTask<ObjectResult<DeleteReceipt>> DeleteAsync(
        BucketRef bucket,
        string key,
        VersionId? version,
        WriteCondition? condition,
        CancellationToken cancellationToken) =>
        DeleteAsync(bucket, key, version, condition, bypassesGovernance: false, cancellationToken);

    /// <summary>Deletes like the other overload, and can bypass a retention in governance mode.</summary>
    /// <returns>Also VersionLocked.</returns>
    public ValueTask<ObjectResult<DeleteReceipt>> DeleteAsync(
        BucketRef bucket,
        string key,
        VersionId? version,
        WriteCondition? condition,
        bool bypassesGovernance,
        CancellationToken cancellationToken) =>
        _remover.DeleteAsync(bucket, key, version, condition, bypassesGovernance, cancellationToken);

    /// <summary>Sets the retention of a version (null: the current one). A null retention removes it.</summary>
    /// <returns>As SetTagsAsync; NoObjectLock; NullVersion; or VersionLocked if the retention would become shorter.</returns>
    public ValueTask<ObjectResult<ObjectDescription>> SetRetentionAsync(
        BucketRef bucket,
        string key,
        VersionId? version,
        Retention? retention,
        bool bypassesGovernance,
        CancellationToken cancellationToken) =>
        _locker.SetRetentionAsync(bucket, key, version, retention, bypassesGovernance, cancellationToken);

    /// <summary>Places or lifts the legal hold of a version (null: the current one).</summary>
    /// <returns>As SetTagsAsync; NoObjectLock; or NullVersion.</returns>
    public ValueTask<ObjectResult<ObjectDescription>> SetLegalHoldAsync(
        BucketRef bucket, string key, VersionId? version, bool isHeld, CancellationToken cancellationToken) =>
        _locker.SetLegalHoldAsync(bucket, key, version, isHeld, cancellationToken);

    /// <summary>Replaces the tags of a version (null: the current one). An empty list removes them.</summary>
    /// <returns>Conflict if <paramref name="present"/> is not null and differs from the version's tags.</returns>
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

    /// <summary>Replaces the ACL of a version (null: the current one).</summary>
    /// <returns>As SetTagsAsync; NodesOutdated; or Conflict if the version's ACL is not the expected one.</returns>
    public async ValueTask<ObjectResult<ObjectDescription>> SetAclAsync(
        BucketRef bucket, string key, VersionId? version, AclChange change, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(change);
        return change.Acl is null || await _requirement.AllowsFieldsAsync(cancellationToken)
            ? await _changer.ChangeAsync(bucket, key, version, record => record.With(change), cancellationToken)
            : ObjectError.NodesOutdated;
    }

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

    /// <summary>Returns an upload, so that the caller knows its checksum algorithm before it reads a part.</summary>
    public ValueTask<ObjectResult<FoundUpload>> GetUploadAsync(
        BucketRef bucket, string key, string uploadId, CancellationToken cancellationToken) =>
        _uploadReader.GetAsync(bucket, key, uploadId, cancellationToken);

    /// <summary>Does the same, and reads what a completion needs in the same round trip.</summary>
    public ValueTask<ObjectResult<FoundUpload>> GetUploadForCompletionAsync(
        BucketRef bucket, string key, string uploadId, CancellationToken cancellationToken) =>
        _uploadReader.GetForCompletionAsync(bucket, key, uploadId, cancellationToken);

    /// <summary>Stores a part, replacing an earlier one with that number (1 to 10,000, checked by the caller).</summary>
    /// <returns>Also CustomerKeyRequired, CustomerKeyWrong, CustomerKeyNotUsed and MasterKeyMissing.</returns>
    public ValueTask<ObjectResult<ObjectPart>> PutPartAsync(
        PartRequest request, IObjectBody body, CancellationToken cancellationToken) =>
        _parts.PutAsync(request, body, cancellationToken);

    /// <summary>
    /// Assembles parts into a version. Repeating a successful completion returns the same receipt. If a condition fails, the upload
    /// remains.
    /// </summary>
    public ValueTask<ObjectResult<PutReceipt>> CompleteUploadAsync(
        CompleteRequest request, CancellationToken cancellationToken) =>
        _completion.CompleteAsync(request, cancellationToken);

    /// <summary>Deletes an upload and its parts. If it races with a completion, exactly one of them takes effect.</summary>
    public ValueTask<ObjectError> AbortUploadAsync(
        BucketRef bucket, string key, string uploadId, CancellationToken cancellationToken) =>
        AbortUploadAsync(bucket, key, uploadId, quota: default, cancellationToken);

    /// <summary>Does the same for a writer with quotas. If they count parts, the parts are gone when this returns.</summary>
    public ValueTask<ObjectError> AbortUploadAsync(
        BucketRef bucket, string key, string uploadId, WriteQuota quota, CancellationToken cancellationToken) =>
        _abort.AbortAsync(bucket, key, uploadId, awaitsParts: quota.CountsParts, cancellationToken);

    /// <summary>Lists up to limit parts after a part number.</summary>
    public ValueTask<ObjectResult<PartPage>> ListPartsAsync(
        BucketRef bucket, string key, string uploadId, int after, int limit, CancellationToken cancellationToken) =>
        _uploadReader.ListPartsAsync(bucket, key, uploadId, after, limit, cancellationToken);

    public ValueTask<ObjectResult<UploadPage>> ListUploadsAsync(
        UploadQuery query, CancellationToken cancellationToken) =>
        _uploadLister.ListAsync(query, cancellationToken);

    /// <summary>Invalidates a cached bucket or document that another node has changed.</summary>
    /// <param name="record">The name that the other node passed to ICachePeers.</param>
    public void Forget(string record)
    {
        ArgumentNullException.ThrowIfNull(record);
        if (record.StartsWith(DocumentCatalog.Mark))
        {
            string document = record[1..];
            Documents.Forget(document);
            Jobs.OnDocumentChanged(document);
        }
        else if (record == ChangeNews.Record)
        {
            Changes.News.Receive();
        }
        else if (record.StartsWith(ExtraParityWatch.NewsPrefix, StringComparison.Ordinal))
        {
            _extraParity.Receive(record);
        }
        else
        {
            _catalog.Forget(record);
        }
    }

    /// <summary>Reports whether reads and writes have a quorum. Waits up to half a second for the drives' free space.</summary>
    /// <param name="withoutOwnDrives">Ignores this node's drives, as if the node were offline.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async ValueTask<QuorumStatus> ReadQuorumStatusAsync(bool withoutOwnDrives, CancellationToken cancellationToken)
    {
        await _engine.Usages.RefreshAsync(cancellationToken);
        return QuorumCount.Of(_engine, withoutOwnDrives);
    }

    /// <summary>Estimates the memory that reads and writes need.</summary>
    public TransferMemory Transfers { get; }

    public BatchWorkers Batches { get; }

    /// <summary>The layout that this node currently uses.</summary>
    public StoreLayout Layout => _engine.Layout;

    /// <summary>Returns a file that this node keeps on its own drives.</summary>
    public NodeDocument GetNodeDocument(string name) => new(name, _bays, _engine.Environment.Time);

    /// <summary>Ends background work and closes the drives.</summary>
    public ValueTask DisposeAsync() => _engine.DisposeAsync();

    private ValueTask<ObjectResult<BucketDescription>> ChangeBucketAsync(
        string bucket, Func<ValueTask<ObjectResult<BucketDescription>>> change, CancellationToken cancellationToken) =>
        Replicas.ClientWrites.ChangeBucketAsync(bucket, change, (result => result.Error, error => error), cancellationToken);
}

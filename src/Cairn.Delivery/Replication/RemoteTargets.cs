using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text.Json;
using Cairn.Client.Admin;
using Cairn.Http.Calls;
using Cairn.Http.Errors;
using Cairn.Http.Targets;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Changes;
using Cairn.Objects.Documents;
using Cairn.Objects.Store;
using Cairn.Security.Identities;
using S3Client = Cairn.Client.S3.S3Client;
using S3ClientOptions = Cairn.Client.S3.S3ClientOptions;

namespace Cairn.Delivery.Replication;

/// <summary>The targets of all buckets, in one document. Each follows the change log, which is its queue.</summary>
/// <remarks>Cost: none until there is a target. Concurrency: any caller. See: docs/protect/replication.md.</remarks>
public sealed class RemoteTargets(ObjectStore store, IdentityStore? identities, TimeProvider time)
{
    private const string DocumentName = "replication/targets";
    private const string SecretKind = "remote target";

    /// <summary>Half of the followers that the change log can have.</summary>
    private const int MostTargets = ChangeLog.MostFollowers / 2;

    private const int LongestText = 256;

    /// <summary>Below it, a part of a large object would take hours.</summary>
    private const int LeastBytesPerSecond = 1024;

    /// <summary>An administrator waits for the answer.</summary>
    private static readonly TimeSpan ProbeTime = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<string, DeliveryQueue<KeyChange, ReplicaOutcome>> _queues = new();
    private ReplicaSenders? _senders;

    /// <summary>When this node started.</summary>
    internal DateTimeOffset Started { get; } = time.GetUtcNow();

    /// <summary>By their ids, what this node has last seen of the targets that it worked for.</summary>
    public ConcurrentDictionary<string, TargetProgress> Progress { get; } = new();

    public static async ValueTask<ObjectResult<RemoteTarget[]>> FindAllAsync(ObjectStore store, CancellationToken cancellationToken)
    {
        ObjectResult<Document?> found = (await store.Documents.FindAsync(DocumentName, cancellationToken)).OrNone();
        return found.Error == ObjectError.None ? Decode(found.Value) : found.Error;
    }

    /// <summary>Returns what this node reports for the targets that still exist, and releases what it holds for the others.</summary>
    public TargetMetrics GetMetrics()
    {
        if (store.Documents.TryFind(DocumentName, out DocumentResult known))
        {
            string[] ids = [.. Decode(known.Document).Select(target => target.Id)];
            _senders?.KeepOnly(ids);
            foreach (string id in Progress.Keys.Except(ids))
            {
                Progress.TryRemove(id, out _);
                _queues.TryRemove(id, out _);
            }
        }

        return new TargetMetrics(store.Changes.IsWorker ? [.. Progress.Values] : [], [.. _senders?.GetShares() ?? []], time.GetUtcNow());
    }

    /// <summary>Lets this node take part in copying, until the store is closed.</summary>
    public RemoteTargets Start()
    {
        ReplicaSenders senders = _senders = new ReplicaSenders(store, this, time);
        store.Changes.Peers.Serve(ReplicaTask.Topic, senders.RunAsync);
        store.Targets.Start(() => new ReplicationWorker(store, this, senders, time).TakeStepAsync);
        return this;
    }

    /// <summary>The rules that name a target; none when its bucket is gone.</summary>
    public async ValueTask<ReplicationRule[]> FindRulesAsync(RemoteTarget target, CancellationToken cancellationToken)
    {
        ObjectResult<BucketDescription> bucket = await store.GetBucketAsync(target.Bucket, cancellationToken);
        return bucket.Error == ObjectError.NoSuchBucket || bucket.OrThrow().Id.Value != target.BucketId
            ? []
            : ReplicationDocument.Find((await store.GetBucketSettingsAsync(bucket.Value!, cancellationToken)).OrThrow()).For(target);
    }

    /// <exception cref="IOException">The secret key cannot be decrypted.</exception>
    public async ValueTask<S3Client> ConnectAsync(RemoteTarget target, CancellationToken cancellationToken) => Connect(
        target,
        (identities is null ? null : await identities.UnsealAsync(SecretKind, PlaceOf(target), target.Secret, cancellationToken))
        ?? throw new IOException("its secret key cannot be decrypted; if the root password was replaced, add the target again"));

    /// <summary>Adds a target, or changes the one of the same address, once it has shown its bucket.</summary>
    /// <exception cref="S3Exception">It is refused.</exception>
    public async Task<RemoteTarget> SetAsync(BucketDescription bucket, RemoteTargetRequest request, CancellationToken cancellationToken)
    {
        RemoteTarget target = Read(bucket, request) with { IsVirtualHost = request.IsVirtualHost, Added = time.GetUtcNow() };
        RemoteTarget[] all = (await FindAllAsync(store, cancellationToken)).OrThrow();
        RemoteTarget? present = Array.Find(all, other => other.BucketId == target.BucketId && other.Address == target.Address);
        if (present is null && all.Length >= MostTargets)
        {
            throw Invalid($"A store can have at most {MostTargets} targets. Remove one.");
        }

        await ProbeAsync(target, request.SecretKey, cancellationToken);
        if (present is not null)
        {
            target = target with
            {
                Id = present.Id,
                Added = present.Added,
                Resyncs = present.Resyncs,
                OverwritingResync = present.OverwritingResync,
            };
        }

        string? problem = target.IsVirtualHost ? await store.RequireAsync(StoreFeature.VirtualHosts, cancellationToken) : null;
        problem ??= await store.Targets.EnsureAsync(target.Id, cancellationToken);
        if (problem is not null)
        {
            throw new S3Exception(S3Error.ServiceUnavailable.Because($"Replication cannot be set up yet. {problem}"));
        }

        string? box =
            identities is null ? null : await identities.SealAsync(SecretKind, PlaceOf(target), request.SecretKey, cancellationToken);
        target = target with
        {
            Secret = box
                ?? throw new S3Exception(S3Error.ServiceUnavailable.Because(
                    "The target's secret key cannot be encrypted right now. 'cairn admin status' shows why.")),
        };
        await ChangeAsync(targets => targets.Where(other => other.Id != target.Id).Append(target), cancellationToken);
        return target;
    }

    /// <exception cref="S3Exception">There is none, or a rule names it.</exception>
    public async Task RemoveAsync(string? arn, CancellationToken cancellationToken)
    {
        RemoteTarget target = await FindAsync(arn, cancellationToken);
        if ((await FindRulesAsync(target, cancellationToken)).Length > 0)
        {
            throw Invalid($"A replication rule of the bucket {target.Bucket} uses the target. Remove the rule first.");
        }

        // In this order, a removal that is cut off can be repeated.
        if (await store.Changes.EndAsync(TargetFollowers.Prefix + target.Id, cancellationToken)
            is not (ObjectError.None or ObjectError.NoSuchDocument) and var error)
        {
            throw new S3Exception(error.ToS3());
        }

        await store.Documents.DeleteAsync(ReplicationCheckpoint.NameOf(target.Id), cancellationToken);
        await ChangeAsync(targets => targets.Where(other => other.Id != target.Id), cancellationToken);
    }

    /// <exception cref="S3Exception">There is none.</exception>
    public async Task ResyncAsync(string? arn, bool overwrites, CancellationToken cancellationToken)
    {
        string id = (await FindAsync(arn, cancellationToken)).Id;
        await ChangeAsync(targets => targets.Select(one => one.Id == id ? Ask(one) : one), cancellationToken);

        RemoteTarget Ask(RemoteTarget target) =>
            target with { Resyncs = target.Resyncs + 1, OverwritingResync = overwrites ? target.Resyncs + 1 : target.OverwritingResync };
    }

    public async Task<RemoteTargetReport> ReportAsync(RemoteTarget target, CancellationToken cancellationToken)
    {
        DocumentResult saved = await store.Documents.ReadAsync(ReplicationCheckpoint.NameOf(target.Id), cancellationToken);
        var state = ReplicationCheckpoint.Of(saved.OrNone().OrThrow());
        ChangeFollower? follower = (await store.Changes.ListFollowersAsync(cancellationToken)).OrThrow()
            .FirstOrDefault(follower => follower.Name == TargetFollowers.Prefix + target.Id);
        ChangePage? next = follower is null ? null : (await store.Changes.PeekAsync(follower.Position, cancellationToken)).OrThrow();
        string rules = ReplicationDocument.DigestOf(await FindRulesAsync(target, cancellationToken));
        string? error = follower is null
            ? "changes are not being recorded for this target, so they cannot be replicated; add the target again"
            : state.Error;
        return new RemoteTargetReport
        {
            Arn = target.Arn,
            Bucket = target.Bucket,
            Address = target.Address,
            State = rules.Length == 0 ? "unused"
                : error is not null || state.Refused.Length > 0 ? "failing"
                : state.IsListing || state.Rules != rules || state.Resyncs != target.Resyncs ? "listing"
                : state.IsHolding ? "failing"
                : "ok",
            BytesPerSecond = target.BytesPerSecond,
            SentVersions = state.SentVersions,
            SentBytes = state.SentBytes,
            SentDeletes = state.SentDeletes,
            WaitingSince = next?.Changes is [var oldest, ..] ? oldest.Time : null,
            Error = error,
            Refused = state.Refused.ToDictionary(change => change.Key, change => change.Error ?? ""),
            HeldKeys = [.. state.Held.Order(StringComparer.Ordinal)],
            HasMoreHeldKeys = state.HasMoreHeld,
        };
    }

    internal DeliveryQueue<KeyChange, ReplicaOutcome> GetQueue(string id) =>
        _queues.GetOrAdd(id, _ => new(store.Changes, static change => change.Key));

    private static RemoteTarget[] Decode(Document? document) =>
        document?.Decode(static content => JsonSerializer.Deserialize(content.Span, ReplicationJson.Default.RemoteTargetArray)!) ?? [];

    private static string PlaceOf(RemoteTarget target) => $"{target.Id} {target.Endpoint}";

    /// <summary>Checks the fields of a request, without contacting the target.</summary>
    public static string? FindMistake(RemoteTargetRequest request)
    {
        string region = request.Region ?? ApiOptions.DefaultRegion;
        if (!Uri.TryCreate(request.Address, UriKind.Absolute, out Uri? address)
            || address is not { Scheme: "http" or "https", UserInfo: "", Query: "", Fragment: "", OriginalString.Length: <= LongestText }
            || !BucketName.IsPossible(address.AbsolutePath.Trim('/')))
        {
            return "The address must have the form http://HOST:PORT/BUCKET or https://HOST/BUCKET, without a password.";
        }

        return !IsWord(request.AccessKey) || !IsWord(region) || request.SecretKey is not { Length: > 0 and <= LongestText }
                ? $"accessKey, secretKey and region must each have 1 to {LongestText} characters. "
                    + "Only secretKey may contain spaces."
            : request.BytesPerSecond is not (0 or >= LeastBytesPerSecond)
                ? $"bytesPerSecond must be at least {LeastBytesPerSecond}, or 0 for no limit."
            : null;

        static bool IsWord(string? text) => text is { Length: > 0 and <= LongestText } && text.All(letter => letter is > ' ' and <= '~');
    }

    private static RemoteTarget Read(BucketDescription bucket, RemoteTargetRequest request)
    {
        if (FindMistake(request) is { } mistake)
        {
            throw Invalid(mistake);
        }

        Uri address = new(request.Address);
        return new RemoteTarget(
            RandomNumberGenerator.GetHexString(16, lowercase: true),
            bucket.Name,
            bucket.Id.Value,
            address.GetLeftPart(UriPartial.Authority),
            address.AbsolutePath.Trim('/'),
            request.Region ?? ApiOptions.DefaultRegion,
            request.AccessKey,
            Secret: "",
            request.BytesPerSecond,
            Resyncs: 0);
    }

    private static S3Exception Invalid(string reason) => new(S3Error.InvalidArgument.Because(reason));

    private S3Client Connect(RemoteTarget target, string secretKey) => new(new S3ClientOptions
    {
        Endpoint = new Uri(target.Endpoint),
        AccessKey = target.AccessKey,
        SecretKey = secretKey,
        Region = target.Region,
        IsPathStyle = !target.IsVirtualHost,
        MaxConnections = store.Sizing.ScaleWorkers(ReplicaSender.MaxKeys),
        Time = time,
    });

    private async Task ProbeAsync(RemoteTarget target, string secretKey, CancellationToken cancellationToken)
    {
        using S3Client client = Connect(target, secretKey);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(ProbeTime);
        string? problem;
        try
        {
            problem = await client.HasBucketAsync(target.TargetBucket, limit.Token) ? null : "the bucket does not exist on the target";
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            problem = ReplicaSender.Describe(failure);
        }

        if (problem is not null)
        {
            throw Invalid(
                $"{target.Address} cannot be used: {problem}. "
                    + "Check the address, the region, the access key, and the key's permission to list the bucket.");
        }
    }

    private async Task<RemoteTarget> FindAsync(string? arn, CancellationToken cancellationToken) =>
        Array.Find((await FindAllAsync(store, cancellationToken)).OrThrow(), target => target.Arn == arn)
        ?? throw Invalid("There is no target with this ARN. 'cairn admin replication status' lists the targets.");

    private async Task ChangeAsync(Func<RemoteTarget[], IEnumerable<RemoteTarget>> change, CancellationToken cancellationToken)
    {
        DocumentResult written = await store.Documents.UpdateAsync(
            DocumentName,
            present => JsonSerializer.SerializeToUtf8Bytes([.. change(Decode(present))], ReplicationJson.Default.RemoteTargetArray),
            cancellationToken);
        if (!written.IsOk)
        {
            throw new S3Exception(written.Error.ToS3());
        }
    }
}

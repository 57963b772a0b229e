using Cairn.Objects;
using Cairn.Objects.Multipart;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation.Stores;

namespace Cairn.TestSupport.Simulation.Sites;

/// <summary>Writes, deletes and reads a few keys at any site, and tells the history.</summary>
internal sealed class SiteClient(SimFederation federation, SiteHistory history, SimRandom random)
{
    /// <summary>Without versions; with versions; with versions now and then; and one that is made and deleted all the time.</summary>
    public const string Plain = "plain", Versioned = "versioned", Mixed = "mixed", Brief = "brief";

    public static readonly string[] Buckets = [Plain, Plain, Versioned, Mixed, Brief];
    public static readonly string[] Keys = ["a", "b", "c/d"];

    /// <summary>A key that only conditional writes change.</summary>
    private const string Lock = "lock";

    private World World => federation.World;

    public async Task RunAsync(TimeSpan end)
    {
        while (World.Now < end)
        {
            await World.DelayAsync(random.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(random.Pick([5, 300, 2500]))));
            try
            {
                await StepAsync(random.Pick(federation.Sites), random.Pick(Buckets), random.Pick(Keys));
            }
            catch (ProcessKilledException)
            {
                // The history has the operation with an unknown outcome.
                Excuse.RequestInterrupted.Use();
            }
        }
    }

    /// <summary>Looks at the null version, and then writes or deletes the key.</summary>
    public async Task<SiteOperation> WriteAsync(SimSite site, string bucket, string key, bool isDelete)
    {
        string? seen = await LookAsync(site, bucket, key, key == Lock ? null : VersionId.Null);
        WriteCondition? condition = key != Lock ? null : new(MustNotExist: seen is null, IfMatch: seen is null ? null : [seen]);
        isDelete &= condition is null || seen is not null;
        Content[] parts = [.. Enumerable.Range(0, random.Pick([1, 1, 1, 1, 3])).Select(_ => federation.Contents.Create(DrawSize()))];
        Content content = parts.Length == 1 ? parts[0] : federation.Contents.Join(parts);
        SiteOperation operation = history.Begin(site, bucket, key, isDelete ? null : content.ETag);
        operation.Basis = condition is null ? null : seen;
        PutRequest request = new() { Bucket = bucket, Key = key, Condition = condition };
        if (isDelete)
        {
            ObjectResult<DeleteReceipt> deleted = await site.CallAsync(store => store.DeleteAsync(bucket, key, null, condition, default));
            (operation.Error, operation.Slot) = (deleted.Error, deleted.Value?.Version);
        }
        else
        {
            ObjectResult<PutReceipt> put =
                await (parts.Length == 1 ? federation.PutAsync(site, request, content) : UploadAsync(site, random, request, parts));
            (operation.Error, operation.Slot) = (put.Error, put.Value?.Version);
        }

        End(operation, operation.Slot == VersionId.Null ? seen : null);
        return operation;
    }

    private int DrawSize() => random.Chance(0.02) ? 70_000 : random.Pick([8, 100, 900, 5000]);

    private void End(SiteOperation operation, string? replaced)
    {
        operation.Error = federation.Tell(operation.Error);
        operation.End = operation.Error == ObjectError.OutcomeUnknown ? operation.End : World.Now;
        World.Record("client", operation.ToString());
        Excuse.SiteWriteFails.UseIf(!operation.IsAcknowledged);
        history.CheckOutcome(operation);
        if (operation.IsAcknowledged && replaced is not null)
        {
            history.NoteRemoved(replaced, operation);
        }
    }

    private Task StepAsync(SimSite site, string bucket, string key) => random.PickWeighted([8, 4, 4, 2, 2, 2, 2]) switch
    {
        0 => WriteAsync(site, bucket, key, isDelete: false),
        1 => WriteAsync(site, bucket, key, isDelete: true),
        2 => LookAsync(site, bucket, key, null),
        3 => PurgeAsync(site, bucket),
        4 => site.CallAsync(store => store.SetTagsAsync(bucket, key, null, [new("t", $"{random.Next(1000)}")], default)),
        5 => CompeteAsync(random.Pick([Plain, Versioned])),
        _ => ChangeBucketAsync(site, bucket),
    };

    private Task<SiteOperation[]> CompeteAsync(string bucket) =>
        Task.WhenAll(Enumerable.Range(0, 2).Select(_ => WriteAsync(random.Pick(federation.Sites), bucket, Lock, random.Chance(0.2))));

    public async Task<string?> LookAsync(SimSite site, string bucket, string key, VersionId? version)
    {
        string[] gone = history.GetGone(site);
        ObjectResult<ObjectDescription> found = await site.CallAsync(store => store.DescribeAsync(bucket, key, version, default));
        if (found.IsOk)
        {
            history.CheckShown(site, found.Value.ETag, gone);
        }

        return found.IsOk ? found.Value.ETag : null;
    }

    private async Task PurgeAsync(SimSite site, string bucket)
    {
        string[] gone = history.GetGone(site);
        IReadOnlyList<ObjectDescription> versions = await site.CallAsync(store => SimFederation.ListAsync(store, bucket));
        versions.ToList().ForEach(version => history.CheckShown(site, version.ETag, gone));
        if (versions.Count > 0 && random.Pick(versions) is { Key: not Lock } victim)
        {
            SiteOperation operation = history.Begin(site, bucket, victim.Key, null);
            operation.Slot = victim.Version;
            operation.Error = (await site.CallAsync(store => store.DeleteAsync(bucket, victim.Key, victim.Version, null, default))).Error;
            End(operation, victim.IsDeleteMarker ? null : victim.ETag);
        }
    }

    private async Task ChangeBucketAsync(SimSite site, string bucket)
    {
        string text = $"{random.Next(1000)}";
        World.Record("client", "changes the bucket", $"{bucket} at {site.Name}");
        if (bucket == Brief && random.Chance(0.5))
        {
            foreach (string key in Keys)
            {
                await WriteAsync(site, bucket, key, isDelete: true);
            }

            await site.CallAsync(store => store.DeleteBucketAsync(bucket, default));
            return;
        }

        BucketVersioning versioning = random.Pick([BucketVersioning.Enabled, BucketVersioning.Suspended]);
        await (bucket == Brief ? site.CallAsync(store => store.CreateBucketAsync(bucket, default))
            : bucket == Mixed
                ? site.CallAsync(store => store.UpdateBucketAsync(bucket, found => found with { Versioning = versioning }, default))
            : random.Chance(0.5)
                ? site.CallAsync(store => store.UpdateBucketAsync(bucket, found => found with { Tags = [new("t", text)] }, default))
            : (Task)site.CallAsync(
                store => store.UpdateBucketSettingsAsync(bucket, found => found.With("policy", text[0] < '5' ? text : null), default)));
    }

    public static Task<ObjectResult<PutReceipt>> UploadAsync(SimSite site, SimRandom random, PutRequest request, Content[] parts) =>
        site.CallAsync<ObjectResult<PutReceipt>>(async store =>
    {
        ObjectResult<UploadDescription> upload = await store.CreateUploadAsync(request with { Condition = null }, null, null, default);
        List<CompletedPart> named = [];
        foreach (Content part in upload.IsOk ? parts : [])
        {
            using SimBody body = new(site.World, random, part, breaks: false);
            named.Add(new CompletedPart(named.Count + 1, part.ETag, null));
            await store.PutPartAsync(request.Bucket, request.Key, upload.Value!.UploadId, named.Count, body, default);
        }

        return !upload.IsOk ? upload.Error : await store.CompleteUploadAsync(
            new CompleteRequest
            {
                Bucket = request.Bucket, Key = request.Key, UploadId = upload.Value.UploadId, Parts = named, Condition = request.Condition,
            },
            default);
    });
}

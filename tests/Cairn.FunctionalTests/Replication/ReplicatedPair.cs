using System.Text;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.FunctionalTests.Damage;
using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Recovery;
using Xunit;

namespace Cairn.FunctionalTests.Replication;

/// <summary>Two real stores. The bucket "files" of the source can replicate to the bucket of that name at the target.</summary>
internal sealed class ReplicatedPair : IAsyncDisposable
{
    public const string Bucket = "files";
    public const string Existing = "<ExistingObjectReplication><Status>Enabled</Status></ExistingObjectReplication>";
    public const string Deletes = "<DeleteReplication><Status>Enabled</Status></DeleteReplication>";

    private ReplicatedPair(string root, SmallStore source, SmallStore target) => (Root, Source, Target) = (root, source, target);

    public string Root { get; }

    public SmallStore Source { get; set; }

    public SmallStore Target { get; }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static async Task<ReplicatedPair> StartAsync(bool isVersioned = false, TimeProvider? sourceClock = null)
    {
        string root = Directory.CreateTempSubdirectory("cairn-pair-").FullName;
        ReplicatedPair pair =
            new(root, await SmallStore.StartAsync($"{root}/source", sourceClock), await SmallStore.StartAsync($"{root}/target"));
        await pair.Source.Client.CreateBucketAsync(Bucket, Token);
        await pair.Target.Client.CreateBucketAsync(Bucket, Token);
        if (isVersioned)
        {
            await SetAsync(pair.Source, "versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
        }

        return pair;
    }

    public static Task SetAsync(SmallStore store, string setting, string document) =>
        store.Client.PutBucketSettingAsync(Bucket, setting, Encoding.UTF8.GetBytes(document), Token);

    public static Task PutAsync(SmallStore store, string key, string content, params KeyValuePair<string, string>[] headers) =>
        store.Client.PutObjectAsync(Bucket, key, Encoding.UTF8.GetBytes(content), headers, Token);

    /// <summary>Returns all current objects, as in "a=monday b=tuesday".</summary>
    public static async Task<string> ReadAsync(SmallStore store)
    {
        List<string> objects = [];
        foreach (S3ListedObject listed in (await store.Client.ListObjectsAsync(Bucket, new S3ListQuery(), Token)).Objects)
        {
            try
            {
                using S3Object read = await store.Client.GetObjectAsync(Bucket, listed.Key, range: null, Token);
                using StreamReader reader = new(read.Content);
                objects.Add($"{listed.Key}={await reader.ReadToEndAsync(Token)}");
            }
            catch (S3Exception gone) when (gone.Code == "NoSuchKey")
            {
                // Replication has deleted it since the listing.
            }
        }

        return string.Join(' ', objects);
    }

    public static Task WaitForAsync(SmallStore store, string expected) =>
        Waiting.UntilAsync(async () => await ReadAsync(store) is var found && found == expected ? null : $"The bucket has {found}.");

    public static Task ConnectAsync(SmallStore from, SmallStore to, string elements) => ConnectAsync(from, to.Address, elements);

    public static async Task ConnectAsync(SmallStore from, Uri to, string elements)
    {
        using AdminClient admin = new(from.Options);
        RemoteTargetRequest request =
            new() { Address = to + Bucket, AccessKey = S3Server.AccessKey, SecretKey = S3Server.SecretKey };
        string arn = (await admin.SetRemoteTargetAsync(Bucket, request, Token)).Arn;
        await SetAsync(from, "replication", $"<ReplicationConfiguration><Rule><Status>Enabled</Status>{elements}"
            + $"<Destination><Bucket>{arn}</Bucket></Destination></Rule></ReplicationConfiguration>");
    }

    /// <summary>Waits for the state of the source's target, followed by its held keys, as in "failing a b".</summary>
    public Task WaitForStatusAsync(string expected) => Waiting.UntilAsync(async () =>
    {
        RemoteTargetReport report = await ReportAsync();
        string found = string.Join(' ', report.HeldKeys.Prepend(report.State));
        return found == expected && report.WaitingSince is null ? null : $"The status is {found}. {report.Error}";
    });

    public async Task<RemoteTargetReport> ReportAsync()
    {
        using AdminClient admin = new(Source.Options);
        return (await admin.ListRemoteTargetsAsync(Token)).Single(target => target.State != "unused");
    }

    public async Task ResyncAsync(bool overwrites = false)
    {
        using AdminClient admin = new(Source.Options);
        string arn = (await ReportAsync()).Arn;
        await (overwrites ? admin.OverwriteRemoteTargetAsync(arn, Token) : admin.ResyncRemoteTargetAsync(arn, Token));
    }

    public async ValueTask DisposeAsync()
    {
        await Source.DisposeAsync();
        await Target.DisposeAsync();
        Directory.Delete(Root, recursive: true);
    }
}

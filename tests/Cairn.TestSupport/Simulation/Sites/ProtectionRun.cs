using System.Text.Json.Nodes;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Buckets.Settings;
using Cairn.Objects.Locks;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;

namespace Cairn.TestSupport.Simulation.Sites;

/// <summary>One history in which sites change a bucket policy and a retention, while links and sites break.</summary>
/// <remarks>
/// Invariants: no merge shortens a retention in compliance mode, and none gives back a permission that a site took away, unless a change
/// that saw the revocation granted it again.
/// Method: each change of the policy also adds a Deny statement that says what the change did and which changes it saw.
/// </remarks>
internal sealed class ProtectionRun
{
    private const string Bucket = "vault";
    private const string Key = "record";
    private const string Setting = "policy";

    private readonly World _world;
    private readonly SimFederation _federation;
    private int _changes;
    private DateTimeOffset _promised;

    private ProtectionRun(World world, bool hasCluster)
    {
        _world = world;
        _federation = new SimFederation(world, [hasCluster ? SimFederation.Cluster : 1, 1, 1]);
    }

    public static void Run(World world, bool hasCluster) =>
        world.RunWorkload(() => new ProtectionRun(world, hasCluster).RunAsync());

    private static JsonArray StatementsIn(BucketSettings settings) =>
        JsonNode.Parse(settings.Find(Setting) ?? """{"Statement":[]}""")!["Statement"]!.AsArray();

    private async Task RunAsync()
    {
        await _federation.StartAsync();
        SimSite first = _federation.Sites[0];
        (await first.CallAsync(store => store.CreateBucketAsync(new NewBucket(Bucket) { HasLock = true }, default))).Demand();
        PutRequest put = new() { Bucket = Bucket, Key = Key };
        (await _federation.PutAsync(first, put, _federation.Contents.Create(10))).Demand();
        await _federation.SettleAsync();

        SiteNemesis nemesis = new(_federation, SimRandom.Named(_world.Seed, "nemesis"));
        TimeSpan end = _world.Now + TimeSpan.FromSeconds(30);
        await Task.WhenAll(nemesis.BreakLinksAsync(end), nemesis.BreakSitesAsync(end, mayMistime: false), WorkAsync(end));

        string[] states = [];
        await _federation.AwaitAsync(
            async () =>
            {
                states = await Task.WhenAll(_federation.Sites.Select(site => site.CallAsync(DescribeAsync)));
                return states.Distinct().Count() == 1 && states[0].StartsWith("kept", StringComparison.Ordinal);
            },
            () => $"The sites differ, or the retention until {_promised:O} was shortened:\n{string.Join('\n', states)}");

        // Connections to a node that lost its power look alive until a deadline ends them.
        await _world.DelayAsync(TimeSpan.FromSeconds(12));
        await _federation.SettleAsync();
        await _world.Excuses.RunCalmPhaseAsync(() => SiteCalmPhase.RunAsync(_federation, Bucket));
    }

    private async Task WorkAsync(TimeSpan end)
    {
        SimRandom random = SimRandom.Named(_world.Seed, "client");
        while (_world.Now < end)
        {
            await _world.DelayAsync(random.Between(TimeSpan.Zero, TimeSpan.FromSeconds(1.5)));
            (string permission, bool grants) = (random.Pick(["read", "write"]), random.Chance(0.6));
            Retention retention = new(
                random.Pick([RetentionMode.Compliance, RetentionMode.Governance]),
                new DateTimeOffset(2100, 1, 1, 0, 0, 0, TimeSpan.Zero).AddDays(random.NextUInt64() % 1000));
            try
            {
                await random.Pick(_federation.Sites).CallAsync(async store =>
                {
                    int change = ++_changes;
                    await store.UpdateBucketSettingsAsync(Bucket, settings => Change(settings, change, permission, grants), default);
                    if ((await store.SetRetentionAsync(Bucket, Key, null, retention, true, default)).IsOk
                        && retention.Mode == RetentionMode.Compliance && retention.Until > _promised)
                    {
                        _promised = retention.Until;
                    }

                    return true;
                });
            }
            catch (ProcessKilledException)
            {
                // Whether it took effect is unknown, and either is right.
                Excuse.RequestInterrupted.Use();
            }
        }
    }

    private BucketSettings Change(BucketSettings settings, int change, string permission, bool grants)
    {
        JsonArray statements = StatementsIn(settings);
        Check(statements);
        JsonArray seen = [.. statements.Select(statement => statement!["Change"]?.DeepClone()).OfType<JsonNode>()];
        statements.RemoveAll(statement => (string?)statement!["Allows"] == permission);
        statements.Add(new JsonObject
        {
            ["Effect"] = "Deny", ["Change"] = change, [grants ? "Grants" : "Revokes"] = permission, ["Seen"] = seen,
        });
        if (grants)
        {
            statements.Add(new JsonObject { ["Effect"] = "Allow", ["Allows"] = permission });
        }

        return settings.With(Setting, statements.Root.ToJsonString());
    }

    private void Check(JsonArray statements)
    {
        IEnumerable<JsonNode> With(string name, string permission) => statements.Where(one => (string?)one![name] == permission)!;
        foreach (string permission in statements.Select(statement => (string?)statement!["Allows"]).OfType<string>())
        {
            int[] undone = [.. With("Grants", permission).SelectMany(grant => grant["Seen"]!.AsArray()).Select(change => (int)change!)];
            if (With("Revokes", permission).Any(revocation => !undone.Contains((int)revocation["Change"]!)))
            {
                throw _world.Fail($"The permission {permission} came back: {statements.ToJsonString()}");
            }
        }
    }

    private async ValueTask<string> DescribeAsync(ObjectStore store)
    {
        // The nodes of a cluster that has just restarted need a moment to connect. The caller asks again.
        ObjectResult<BucketDescription> found = await store.GetBucketAsync(Bucket, default);
        if (Excuse.RequestFails.UseIf(found.Error == ObjectError.ReadQuorumLost))
        {
            return "without a quorum";
        }

        BucketDescription bucket = found.Demand();
        JsonArray statements = StatementsIn((await store.GetBucketSettingsAsync(bucket, default)).Demand());
        Check(statements);
        Retention? retention = (await store.DescribeAsync(Bucket, Key, null, default)).Demand().Retention;
        bool isKept = _promised == default || (retention is { Mode: RetentionMode.Compliance } && retention.Until >= _promised);
        return $"{(isKept ? "kept" : "shortened")} {retention} {statements.ToJsonString()}";
    }
}

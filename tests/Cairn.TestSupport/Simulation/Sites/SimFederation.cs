using System.IO.Pipelines;
using Cairn.Federation;
using Cairn.Federation.Reporting;
using Cairn.Federation.Running;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Listing;
using Cairn.Objects.Sites;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation.Network;
using Cairn.TestSupport.Simulation.Stores;

namespace Cairn.TestSupport.Simulation.Sites;

/// <summary>Several sites, the network between them, and what scenarios do with them all the time.</summary>
internal sealed class SimFederation
{
    /// <summary>In place of a number of drives: the site is a cluster of three nodes. One site at most can be a cluster.</summary>
    public const int Cluster = 0;

    /// <summary>In place of a number of drives: the site is a cluster of four nodes, which can be re-formed from two.</summary>
    public const int EvenCluster = -1;

    /// <param name="world">Where it is.</param>
    /// <param name="drives">Of each site.</param>
    /// <param name="adjust">Changes the options of the site with that number. All others are its seeds.</param>
    public SimFederation(World world, IReadOnlyList<int> drives, Func<int, SiteOptions, SiteOptions>? adjust = null)
    {
        World = world;
        Network = new SimNetwork(world);
        Sites =
        [
            .. drives.Select(SimSite (count, number) => CountNodes(count) > 1
                ? new SimClusterSite(Network, number, CountNodes(count)) { Options = OptionsOf(number) }
                : new SimNodeSite(Network, number, count) { Options = OptionsOf(number) }),
        ];

        SiteOptions OptionsOf(int number)
        {
            SiteOptions options = new()
            {
                Name = $"site{number}",
                Addresses = SimClusterSite.AddressesOf(number, CountNodes(drives[number])),
                Seeds = [.. Enumerable.Range(0, drives.Count).Select(SimSite.AddressOf)],
                Factor = drives.Count,
                Priority = number,
                RemovalsKept = TimeSpan.FromSeconds(4),
            };
            return adjust?.Invoke(number, options) ?? options;
        }
    }

    public World World { get; }

    public SimNetwork Network { get; }

    public IReadOnlyList<SimSite> Sites { get; }

    public Contents Contents { get; } = new();

    /// <summary>What a client hears of the outcome of its write.</summary>
    public Func<ObjectError, ObjectError> Tell { get; set; } = static error => error;

    /// <summary>Whether an operator ends the clashes between buckets while the sites settle.</summary>
    public bool ChoosesNamesakes { get; init; }

    /// <summary>Starts those that are down, and waits until each has compared itself with all.</summary>
    public async Task StartAsync()
    {
        foreach (SimSite site in Sites.Where(site => !site.IsUp))
        {
            await site.StartAsync();
        }

        await SettleAsync();
    }

    /// <summary>Waits until no site that is up has anything left for another one that is.</summary>
    public async Task SettleAsync()
    {
        int calm = 0;
        string open = "";
        await AwaitAsync(
            async () =>
            {
                SimSite[] up = [.. Sites.Where(site => site.IsUp)];
                SiteStatus[] all = await Task.WhenAll(up.Select(StatusOfAsync));
                open = string.Join('\n', all.SelectMany(status => up.Where(site => site.Name != status.Own.Member.Name)
                    .Select(site => (site.Name, Seen: status.Others.FirstOrDefault(other => other.Member.Name == site.Name)))
                    .Where(other =>
                        other.Seen is not { State: SiteState.Active, Pending: 0, Comparing: null, Compared: not null, Problem: null })
                    .Select(other => $"{status.Own.Member.Name} sees {other.Name}: {other.Seen} {string.Join(' ', status.Problems)}")));
                int at = Array.FindIndex(all, status => status.Others.Any(other => other.Clashes.Count > 0));
                if (ChoosesNamesakes && at >= 0)
                {
                    await up[at].AskAsync(TryKeepAsync);
                }

                calm = open.Length == 0 ? calm + 1 : 0;
                return calm > 6;
            },
            () => "The sites do not come to rest.\n" + open);
    }

    /// <summary>Waits until each write that was voted for is carried out or given up, and the sites have told each other.</summary>
    public async Task AwaitNoIntentsAsync()
    {
        bool hasWaited = false;
        await AwaitAsync(
            async () =>
            {
                int[] counts = await Task.WhenAll(Sites.Where(site => site.IsUp).Select(CountIntentsAsync));
                hasWaited |= counts.Sum() > 0;
                return counts.Sum() == 0;
            },
            () => "Intents are never ended.");
        await (hasWaited ? SettleAsync() : Task.CompletedTask);
    }

    public static Task<int> CountIntentsAsync(SimSite site) =>
        site.CallAsync(async store => (await store.Replicas.Intents.ListAsync(WalkCursor.Start, 100, default)).Intents.Count);

    public async Task AwaitAsync(Func<Task<bool>> holds, Func<string> failure)
    {
        for (TimeSpan end = World.Now + TimeSpan.FromMinutes(5); !await holds();)
        {
            await (World.Now < end ? World.DelayAsync(TimeSpan.FromMilliseconds(500)) : throw World.Fail(failure()));
        }
    }

    /// <summary>No site reaches any other.</summary>
    public void CutAll()
    {
        foreach (SimSite site in Sites)
        {
            Isolate(site);
        }
    }

    public void Isolate(SimSite site) => Network.Faults.Split([site.Address.Host], [.. Sites.Select(other => other.Address.Host)]);

    public static Task<SiteStatus> StatusOfAsync(SimSite site) => site.AskAsync((_, own) => ValueTask.FromResult(own.GetStatus()));

    public Task<ObjectResult<PutReceipt>> PutAsync(SimSite site, PutRequest request, Content content) => site.CallAsync(async store =>
    {
        using SimBody body = new(World, World.Random, content, breaks: false);
        return await store.PutAsync(request, body, default);
    });

    /// <summary>Every bucket with its settings, and every version with all that a client can see of it, a line each.</summary>
    public static Task<List<string>> DescribeAsync(SimSite site) => site.CallAsync(async store =>
    {
        List<string> lines = [];
        foreach (BucketDescription bucket in (await store.ListBucketsAsync("", "", 100, default)).Demand().Buckets)
        {
            string settings = string.Join(' ', (await store.GetBucketSettingsAsync(bucket, default)).Demand().Texts);
            lines.Add($"{bucket.Name} {bucket.Versioning} {bucket.Lock} {string.Join(' ', bucket.Tags)} {settings}");
            lines.AddRange((await ListAsync(store, bucket.Name)).Select(version =>
                $"{bucket.Name}/{version.Key} {version.Version} {version.IsLatest} {version.ETag} "
                + $"{version.LastModified:O} {string.Join(' ', version.Tags)}"));
        }

        return lines;
    });

    public static async ValueTask<IReadOnlyList<ObjectDescription>> ListAsync(ObjectStore store, string bucket) =>
        (await store.ListVersionsAsync(new VersionQuery { Bucket = bucket, Limit = 5000, WithMetadata = true }, default)).Value?.Versions
            ?? [];

    public static Task<IReadOnlyList<ConflictEntry>> ConflictsOfAsync(SimSite site) =>
        site.CallAsync(async store => (await store.Replicas.ListConflictsAsync("", WalkCursor.Start, 5000, default)).Entries);

    /// <returns>Null: there is no such version.</returns>
    public static Task<byte[]?> ReadAsync(SimSite site, string bucket, string key, VersionId? version = null) =>
        site.CallAsync(async store =>
    {
        ObjectResult<ObjectReader> opened = await store.OpenAsync(bucket, key, version, default);
        await using ObjectReader? reader = opened.Value;
        using MemoryStream bytes = new();
        return opened.IsOk
            && await reader!.CopyToAsync(PipeWriter.Create(bytes), 0, reader.Description.Size, default) ? bytes.ToArray() : null;
    });

    private static int CountNodes(int drives) => drives switch { Cluster => 3, EvenCluster => 4, _ => 1 };

    private static async ValueTask<bool> TryKeepAsync(ObjectStore store, Site site)
    {
        try
        {
            return (await site.KeepAsync(_ => true, default)).Count > 0;
        }
        catch (IOException)
        {
            // The link is not back yet, so the operator tries again.
            return false;
        }
    }
}

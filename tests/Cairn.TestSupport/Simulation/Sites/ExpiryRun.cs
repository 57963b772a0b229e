using Cairn.Federation.Rules;
using Cairn.Objects;
using Cairn.Objects.Buckets;
using Cairn.Objects.Lifecycle;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation.Network;
using Cairn.TestSupport.Simulation.Stores;

namespace Cairn.TestSupport.Simulation.Sites;

/// <summary>One history of sites that run lifecycle rules and locks over slow and broken links, with or without a filter.</summary>
/// <remarks>
/// Each key has one site that writes and deletes it, so its last write is known. Any site locks and purges its older versions.
/// Checked at rest: a write that no rule matches is current, a deleted key stays deleted, a locked version has its bytes, a rule that was
/// removed in time has deleted nothing, and the drafts have expired after all. The conflict log does not count as survival.
/// </remarks>
internal sealed class ExpiryRun
{
    private const string Vault = "vault", Ruled = "ruled", Setting = "lifecycle";
    private const int RuledDays = 3;

    private static readonly LifecycleDay Day = new(TimeSpan.FromSeconds(10));
    private static readonly KeyValuePair<string, string> Draft = new("state", "draft");

    private static readonly LifecycleRules VaultRules = new([
        new() { Id = "drafts", Tags = [Draft], Days = 1 }, new() { Id = "history", NoncurrentDays = 1, RemovesMarkers = true },
    ]);

    private static readonly LifecycleRules RuledRules = new([new() { Id = "all", Days = RuledDays }]);

    private readonly World _world;
    private readonly SimRandom _random;
    private readonly SimFederation _all;
    private readonly bool _isFiltered;
    private readonly SortedDictionary<string, (SimSite Owner, Content? Content, bool IsDraft)> _last = new(StringComparer.Ordinal);
    private readonly List<(SimSite Site, string Key, VersionId Version, string ETag)> _locked = [];

    private ExpiryRun(World world, SiteMutation mutation, bool hasCluster)
    {
        (_world, _random) = (world, world.Random);
        _all = new SimFederation(world, [hasCluster ? SimFederation.Cluster : 1, .. Enumerable.Repeat(1, _random.Pick([1, 1, 2]))]);
        _isFiltered = _random.Chance(0.3);
        mutation.Spoil(_all);
        foreach (SimSite site in _all.Sites)
        {
            var spoil = site.Spoil;
            site.Spoil = (store, process) =>
            {
                spoil(store, process);
                store.Jobs.StartLifecycle(new LifecycleParts(settings =>
                    settings.Find(Setting) switch { Vault => VaultRules, Ruled => RuledRules, _ => null }) { Day = Day });
            };
        }
    }

    public static void Run(World world, SiteMutation mutation, bool hasCluster = false) =>
        world.RunWorkload(() => new ExpiryRun(world, mutation, hasCluster).RunAsync(), isMutated: mutation != SiteMutation.None);

    private async Task RunAsync()
    {
        await _all.StartAsync();
        await SetUpAsync();
        TimeSpan end = _world.Now + (Day.Length * 8);
        Task<bool> faults = BreakAsync(end);
        await Task.WhenAll(faults, RemoveRuleAsync(), Task.WhenAll(_all.Sites.Select(site => WorkAsync(site, end))));
        _all.Network.Faults.Clear();
        await _world.DelayAsync(Day.Length * 4);
        await _all.SettleAsync();
        foreach (SimSite site in _all.Sites)
        {
            await CheckAsync(site, hasExcuse: await faults);
        }

        await _world.Excuses.RunCalmPhaseAsync(() => SiteCalmPhase.RunAsync(_all, Ruled));
    }

    private async Task SetUpAsync()
    {
        SimSite first = _all.Sites[0];
        (await first.CallAsync(store => store.CreateBucketAsync(new NewBucket(Vault) { HasLock = true }, default))).Demand();
        (await first.CallAsync(store => store.CreateBucketAsync(Ruled, default))).Demand();
        await SetAsync(first, Vault, ReplicationRules.Setting, _isFiltered ? """{"filter": {"maxSize": 1000}}""" : null);
        await SetAsync(first, Vault, Setting, Vault);
        await SetAsync(first, Ruled, Setting, Ruled);
        await _all.SettleAsync();
        (await _all.PutAsync(first, new PutRequest { Bucket = Ruled, Key = "kept" }, _all.Contents.Create(8))).Demand();
    }

    private static async Task SetAsync(SimSite site, string bucket, string name, string? text) =>
        (await site.CallAsync(store => store.UpdateBucketSettingsAsync(bucket, settings => settings.With(name, text), default)))
        .OrNone().Demand();

    private async Task RemoveRuleAsync()
    {
        await _world.DelayAsync(_random.Between(TimeSpan.Zero, Day.Length * (RuledDays - 1)));
        await SetAsync(_random.Pick(_all.Sites), Ruled, Setting, null);
    }

    /// <returns>Whether a site was excused.</returns>
    private async Task<bool> BreakAsync(TimeSpan end)
    {
        (bool mayExcuse, bool hasExcuse) = (_random.Chance(0.3), false);
        while (_world.Now < end)
        {
            _all.Network.Faults.Clear();
            (SimSite one, SimSite other) = (_random.Pick(_all.Sites), _random.Pick(_all.Sites));
            LinkQuality slow = new() { Delay = TimeSpan.FromMilliseconds(40), BytesPerSecond = _random.Pick([100_000, 10_000_000]) };
            _all.Network.Faults.SetQuality(one.Address.Host, one == other ? "nobody" : other.Address.Host, slow);
            if (_random.Chance(0.6))
            {
                _all.Isolate(one);
                hasExcuse |= mayExcuse && await other.AskAsync((_, site) => site.ExcuseAsync(one.Name, default));
            }

            await _world.DelayAsync(_random.Between(Day.Length / 2, Day.Length * 3));
        }

        return hasExcuse;
    }

    private async Task WorkAsync(SimSite site, TimeSpan end)
    {
        while (_world.Now < end)
        {
            await _world.DelayAsync(_random.Between(TimeSpan.Zero, Day.Length / 4));
            string key = $"{site.Name}/{_random.Next(4)}";
            await (_random.PickWeighted([5, 1, 2, 2]) switch
            {
                0 => PutAsync(site, key),
                1 => DeleteAsync(site, key),
                var choice => ChangeOlderAsync(site, locks: choice == 2),
            });
        }
    }

    private async Task PutAsync(SimSite site, string key)
    {
        (Content content, bool isDraft) = (_all.Contents.Create(_random.Pick([8, 8, 5000, 300_000])), _random.Chance(0.5));
        (await _all.PutAsync(site, new PutRequest { Bucket = Vault, Key = key, Tags = isDraft ? [Draft] : [] }, content)).Demand();
        _world.Record(site.Name, $"puts {key} {content.ETag} draft={isDraft}");
        _last[key] = (site, content, isDraft);
    }

    private async Task DeleteAsync(SimSite site, string key)
    {
        (await site.CallAsync(store => store.DeleteAsync(Vault, key, null, null, default))).Demand();
        _world.Record(site.Name, $"deletes {key}");
        _last[key] = (site, null, false);
    }

    private async Task ChangeOlderAsync(SimSite site, bool locks)
    {
        ObjectDescription[] older =
        [
            .. (await site.CallAsync(store => SimFederation.ListAsync(store, Vault)))
                .Where(version => version is { IsDeleteMarker: false } && (locks || version.IsLatest == false)),
        ];
        if (older.Length == 0)
        {
            return;
        }

        ObjectDescription chosen = _random.Pick(older);
        ObjectError error = locks
            ? (await site.CallAsync(store => store.SetLegalHoldAsync(Vault, chosen.Key, chosen.Version, true, default))).Error
            : (await site.CallAsync(store => store.DeleteAsync(Vault, chosen.Key, chosen.Version, null, default))).Error;
        _world.Record(site.Name, $"{(locks ? "locks" : "purges")} {chosen.Key} {chosen.ETag}: {error}");
        _locked.AddRange(locks && error == ObjectError.None ? [(site, chosen.Key, chosen.Version, chosen.ETag)] : []);
    }

    private async Task CheckAsync(SimSite site, bool hasExcuse)
    {
        foreach ((string key, (SimSite owner, Content? content, bool isDraft)) in
            _last.Where(last => !_isFiltered || last.Value.Owner == site))
        {
            byte[]? read = await SimFederation.ReadAsync(site, Vault, key);
            if (content is null || isDraft ? read is not null : read?.SequenceEqual(content.Bytes) != true)
            {
                string fault = content is null ? "is back" : isDraft ? "has not expired" : "is hidden or gone";
                throw _world.Fail($"{key} of {owner.Name} {fault} at {site.Name}.");
            }
        }

        foreach ((_, string key, VersionId version, string etag) in _locked.Where(locked => !_isFiltered || locked.Site == site))
        {
            if ((await SimFederation.ReadAsync(site, Vault, key, version))?.SequenceEqual(_all.Contents.Find(etag)!.Bytes) != true)
            {
                throw _world.Fail($"{key} {etag} is locked, but {site.Name} does not have it.");
            }
        }

        if (!hasExcuse && await SimFederation.ReadAsync(site, Ruled, "kept") is null)
        {
            throw _world.Fail($"{site.Name} has lost an object to a removed rule.");
        }
    }
}

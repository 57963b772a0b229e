using Cairn.Federation;
using Cairn.Federation.Rules;
using Cairn.Objects.Records;
using Cairn.Objects.Sites;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation.Disks;

namespace Cairn.TestSupport.Simulation.Sites;

/// <summary>One history of two to four sites under faults, checked against all that a federation promises.</summary>
/// <remarks>
/// Steps: (1) clients write everywhere while links and sites break; (2) perhaps a site is destroyed, or restored from a backup, and
/// (1) is done again; (3) all sites are cut off from each other, and each writes the same keys; (4) at rest the sites are equal, no
/// write is lost or back, and no removal or intent is left; (5) in the first mode again, every site must take writes.
/// Not checked: drives that fail, users, and filters.
/// </remarks>
internal sealed class SitesRun
{
    private readonly World _world;
    private readonly SimRandom _random;
    private readonly SimFederation _federation;
    private readonly SiteHistory _history;
    private readonly SiteNemesis _nemesis;
    private readonly HashSet<string> _logged = [];
    private readonly ReplicationMode _mode;
    private readonly ConflictStrategy _strategy;

    private SitesRun(World world, SiteMutation mutation, bool hasCluster)
    {
        (_world, _random) = (world, world.Random);
        _mode = _random.Pick([ReplicationMode.Async, ReplicationMode.Async, ReplicationMode.Quorum, ReplicationMode.Sync]);
        _strategy = _random.Pick(Enum.GetValues<ConflictStrategy>());
        int[] drives = [.. Enumerable.Range(0, _random.Pick([2, 3, 3, 3, 4])).Select(_ => _random.Pick([1, 1, 1, 4]))];
        drives[0] = hasCluster ? SimFederation.Cluster : drives[0];
        _federation = new SimFederation(world, drives, (_, options) => options with { Mode = _mode }) { ChoosesNamesakes = true };
        _history = new SiteHistory(world) { IsOrdered = _mode != ReplicationMode.Async };
        _nemesis = new SiteNemesis(_federation, SimRandom.Named(world.Seed, "nemesis"));
        mutation.Spoil(_federation);
    }

    private IReadOnlyList<SimSite> Sites => _federation.Sites;

    public static void Run(World world, SiteMutation mutation, bool hasCluster = false) =>
        world.RunWorkload(
            () => new SitesRun(world, mutation, hasCluster).RunAsync(), isMutated: mutation != SiteMutation.None);

    private async Task RunAsync()
    {
        _world.Record("run", $"{Sites.Count} sites, {_mode}, {_strategy}");
        await _federation.StartAsync();
        await SetUpAsync();
        SimSite victim = _random.Pick(Sites);
        int fate = _random.PickWeighted([2, 1, 1]);
        await WriteUndisturbedAsync();
        await ChaosAsync(mayMistime: fate == 0); // (1)
        if (fate > 0)
        {
            await LoseAsync(victim, isRestored: fate == 1); // (2)
            await ChaosAsync(mayMistime: false);
        }

        await _federation.SettleAsync();
        await CheckAsync();
        await SplitAsync(); // (3)
        await CheckAsync(); // (4)
        await AwaitForgottenAsync();
        await SwitchModeAsync(_mode);
        await _world.Excuses.RunCalmPhaseAsync(() => SiteCalmPhase.RunAsync(_federation, SiteClient.Versioned)); // (5)
    }

    private async Task SetUpAsync()
    {
        await SetRulesAsync(mode: null);
        foreach (string bucket in SiteClient.Buckets.Distinct())
        {
            (await _random.Pick(Sites).CallAsync(store => store.CreateBucketAsync(bucket, default))).Demand();
        }

        await _federation.SettleAsync();
        (await Sites[0].CallAsync(store => store.UpdateBucketAsync(
            SiteClient.Versioned, bucket => bucket with { Versioning = BucketVersioning.Enabled }, default))).Demand();
    }

    private Task<bool> SetRulesAsync(ReplicationMode? mode) => Sites[0].AskAsync(async (_, site) =>
    {
        string? order = _strategy == ConflictStrategy.Custom ? "size desc" : null;
        await site.SetRulesAsync(new ReplicationRules { Mode = mode, Strategy = _strategy, Order = order, Compression = true }, default);
        return true;
    });

    // Under faults any write may be refused, so the other checks would pass a site that refuses all.
    private async Task WriteUndisturbedAsync()
    {
        SiteClient client = new(_federation, _history, _random);
        foreach (string key in SiteClient.Keys)
        {
            if (await client.WriteAsync(_random.Pick(Sites), SiteClient.Plain, key, isDelete: false) is { IsAcknowledged: false } put)
            {
                throw _world.Fail($"A write fails without any fault: {put}");
            }
        }
    }

    private Task WorkAsync(TimeSpan end) => Task.WhenAll(Enumerable.Range(0, 4).Select(
        _ => new SiteClient(_federation, _history, new SimRandom(_random.NextUInt64())).RunAsync(end)));

    private Task ChaosAsync(bool mayMistime)
    {
        TimeSpan end = _world.Now + TimeSpan.FromSeconds(_random.Pick([10, 25]));
        return Task.WhenAll(WorkAsync(end), _nemesis.BreakLinksAsync(end), _nemesis.BreakSitesAsync(end, mayMistime));
    }

    private async Task LoseAsync(SimSite victim, bool isRestored)
    {
        IReadOnlyList<SimDisk> backup = [];
        if (isRestored)
        {
            // What the others have at the time of the backup is all that the backup has, so none of it is lost with the restore.
            await AwaitSentAsync();
            victim.Kill(losesPower: true);
            backup = victim.BackUp();
            await victim.StartAsync();
            await WorkAsync(_world.Now + TimeSpan.FromSeconds(12));
        }

        if (Excuse.UnsentSiteWrites.UseIf(_mode == ReplicationMode.Async || isRestored))
        {
            await AwaitSentAsync();
        }
        else
        {
            await CutOffAsync(victim);
        }

        await (isRestored && _random.Chance(0.7) ? AwaitForgottenAsync() : Task.CompletedTask);
        _logged.UnionWith((await SimFederation.ConflictsOfAsync(victim)).Select(entry => entry.Write.ETag));
        _world.Record(victim.Name, isRestored ? "is restored from its backup" : "is destroyed");
        victim.Kill(losesPower: true);
        victim.Restore(backup);
        _history.NoteReset(victim);

        Excuse.SiteLostItsVotes.UseIf(_history.IsOrdered);
        _history.IsOrdered = false;
        _federation.Network.Faults.Clear();
        await victim.StartAsync();
    }

    /// <summary>Cuts a site off in the middle of some writes, and reads there what has become of them.</summary>
    private async Task CutOffAsync(SimSite site)
    {
        await _federation.SettleAsync();
        SiteClient client = new(_federation, _history, _random);
        (string Bucket, string Key)[] names =
            [.. Enumerable.Range(0, 6).Select(number => (_random.Pick([SiteClient.Plain, SiteClient.Versioned]), $"last/{number}"))];
        List<Task> writes = [];
        foreach ((string bucket, string key) in names)
        {
            writes.Add(client.WriteAsync(site, bucket, key, isDelete: false));
            await _world.DelayAsync(_random.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(10)));
        }

        _federation.Isolate(site);
        await Task.WhenAll(writes);
        await Task.WhenAll(names.Select(name => client.LookAsync(site, name.Bucket, name.Key, null)));
    }

    private async Task SwitchModeAsync(ReplicationMode mode)
    {
        await SetRulesAsync(mode);
        await _federation.AwaitAsync(
            async () => _world.Now >= _nemesis.StampsRightAt
                && (await Task.WhenAll(Sites.Select(SimFederation.StatusOfAsync))).All(status => status.Mode == mode),
            () => "The rules do not reach all sites.");
        await _federation.SettleAsync();
    }

    private async Task SplitAsync()
    {
        await SwitchModeAsync(ReplicationMode.Async);
        _history.IsOrdered = false;
        _federation.CutAll();
        SiteClient client = new(_federation, _history, _random);
        List<SiteOperation> puts = [];
        foreach ((SimSite site, string key) in Sites.SelectMany(site => SiteClient.Keys.Select(key => (site, key)))
            .OrderBy(_ => _random.NextUInt64()))
        {
            await _world.DelayAsync(TimeSpan.FromSeconds(1.1));
            SiteOperation operation = await client.WriteAsync(site, SiteClient.Plain, key, isDelete: _random.Chance(0.3));
            puts.AddRange(!operation.IsAcknowledged ? throw _world.Fail($"A site alone does not write: {operation}")
                : operation.ETag is null ? [] : [operation]);
        }

        _federation.Network.Faults.Clear();
        await _federation.SettleAsync();
        foreach ((SimSite site, string key) in Sites.SelectMany(site => SiteClient.Keys.Select(key => (site, key))))
        {
            SiteOperation[] rivals = [.. puts.Where(put => put.Key == key)];
            string? shown = (await site.CallAsync(store => store.DescribeAsync(SiteClient.Plain, key, null, default))).Value?.ETag;
            IReadOnlyList<ConflictEntry> log = await SimFederation.ConflictsOfAsync(site);
            if (shown != ChooseOf(rivals)?.ETag || rivals.Any(put => put.ETag != shown && log.All(entry => entry.Write.ETag != put.ETag)))
            {
                throw _world.Fail($"{site.Name} shows {shown}, or has lost another of:\n{string.Join('\n', rivals.AsEnumerable())}");
            }
        }
    }

    private SiteOperation? ChooseOf(SiteOperation[] inOrder) => _strategy switch
    {
        ConflictStrategy.FirstWriteWins => inOrder.FirstOrDefault(),
        ConflictStrategy.SitePriority => inOrder.MinBy(put => put.Site.Options.Priority),
        ConflictStrategy.Custom => inOrder.AsEnumerable().Reverse().MaxBy(put => _federation.Contents.Find(put.ETag!)!.Bytes.Length),
        _ => inOrder.LastOrDefault(),
    };

    // The status counts a change only once the log has it, and after a start the log may wait some seconds for its turn.
    private async Task AwaitSentAsync()
    {
        await _federation.SettleAsync();
        await AwaitEqualAsync();
    }

    private Task AwaitEqualAsync()
    {
        List<string>[] all = [];
        return _federation.AwaitAsync(
            async () => (all = await Task.WhenAll(Sites.Select(SimFederation.DescribeAsync))).All(lines => lines.SequenceEqual(all[0])),
            () => "The sites differ.\n" + string.Join('\n', all.SelectMany(
                (lines, number) => lines.Where(line => !all.All(other => other.Contains(line))).Select(line => $"site{number}: {line}"))));
    }

    private async Task CheckAsync()
    {
        await _federation.AwaitNoIntentsAsync();
        await AwaitEqualAsync();
        HashSet<string> shown = [];
        foreach (SimSite site in Sites)
        {
            foreach (string bucket in SiteClient.Buckets.Distinct())
            {
                foreach (ObjectDescription version in await site.CallAsync(store => SimFederation.ListAsync(store, bucket)))
                {
                    await CheckBytesAsync(site, bucket, version.Key, version.Version, version.ETag);
                    shown.Add(version.ETag);
                }
            }

            foreach (ConflictEntry entry in await SimFederation.ConflictsOfAsync(site))
            {
                await CheckBytesAsync(site, ReplicaCatalog.ConflictBucket, entry.KeptKey, entry.KeptVersion, entry.Write.ETag);
                _logged.Add(entry.Write.ETag);
            }
        }

        _history.CheckEnd(shown, _logged);
    }

    private async Task CheckBytesAsync(SimSite site, string bucket, string key, VersionId version, string etag)
    {
        if (etag.Length > 0
            && !(await SimFederation.ReadAsync(site, bucket, key, version)).AsSpan().SequenceEqual(_federation.Contents.Find(etag)!.Bytes))
        {
            throw _world.Fail($"{site.Name} has other bytes than were written as {etag} in {bucket}/{key}");
        }
    }

    private Task AwaitForgottenAsync() => _federation.AwaitAsync(
        async () => (await Task.WhenAll(
            Sites.Select(site => site.CallAsync(store => store.Replicas.ListRemovalsAsync(WalkCursor.Start, 1, default)))))
            .All(page => page.Removals.Count == 0),
        () => "Removals are never forgotten.");
}

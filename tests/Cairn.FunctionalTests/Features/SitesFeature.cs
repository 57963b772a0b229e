using Cairn.Client.S3;
using Cairn.FunctionalTests.Damage;
using Cairn.FunctionalTests.Features.Model;
using Cairn.FunctionalTests.Features.Sites;

namespace Cairn.FunctionalTests.Features;

/// <summary>Makes the home store a site. Its twin is a node, a cluster or a node of the previous release.</summary>
/// <remarks>
/// Purpose: the other features act at both sites while their link is cut. In each <see cref="Meeting"/>, the sites catch up over a link
/// that may be slow, and may break once.
/// </remarks>
internal sealed class SitesFeature : Feature, IAsyncDisposable
{
    private const int FilteredBytes = 100_000;

    private readonly List<SiteLink> _links = [];
    private string? _filter;
    private Func<SeenVersion, bool> _travels = _ => true;

    public override string[] Covers => ["admin SetSiteRules", "admin ExcuseSite", "admin KeepSiteNames", "job site-..."];

    public override int StepCount => 4;

    private ModelStore Twin => Run.Twin!;

    public override void Configure()
    {
        Run.Twin = new ModelStore(Run, "twin", Run.Pick(StoreKind.Node, StoreKind.Node, StoreKind.Cluster, StoreKind.Released));
        int rate = Run.Pick(int.MaxValue, 1_000_000);
        ModelStore[] sites = [Home, Twin];
        _links.AddRange(sites.Select(site => new SiteLink(site.SitePort) { BytesPerSecond = rate }));
        for (int site = 0; site < sites.Length; site++)
        {
            Dictionary<string, string> variables = sites[site].Variables;
            variables["CAIRN_FEDERATION"] = "on";
            variables["CAIRN_SITE"] = $"{sites[site]}";
            variables["CAIRN_SITE_SECRET"] = "site-secret-0123456789";
            variables["CAIRN_SITE_ADDRESS"] = _links[site].Address.Authority;
            variables["CAIRN_SITE_SEEDS"] = _links[1 - site].Address.Authority;
        }

        (_filter, _travels) = Run.Pick<(string?, Func<SeenVersion, bool>)>(
            (null, _travels),
            (null, _travels),
            ("""{"not": {"suffix": "d"}}""", version => !version.Key.EndsWith('d')),
            ($$"""{"maxSize": {{FilteredBytes}}}""", version => version.Listed.Size <= FilteredBytes));
        Run.Log($"twin: {Twin.Kind}, {rate} bytes per second, filter {_filter}");
    }

    public override async Task StartAsync()
    {
        await Twin.StartAsync();
        Twin.Connect(Home.Owner with { Endpoint = Twin.Address, Time = Twin.Clock });
        await Waiting.UntilAsync(async () => (await Home.Admin.GetFederationAsync(default)).State == "starting" ? "No site starts." : null);
        await (_filter is null ? Task.CompletedTask : Home.Admin.SetSiteRulesAsync("", $$"""{"filter": {{_filter}}}""", default));
        await MeetAsync();
    }

    public override async Task<bool> StepAsync()
    {
        // Chance alone rarely lets both sites change one version.
        (ModelStore one, ModelStore other) = Run.Pick((Home, Twin), (Twin, Home));
        SeenVersion[] shared = Array.FindAll(
            one.View.Versions, version => version is { IsMarker: false, IsNull: false } && other.View.Find(version) is { IsLocked: false });
        if (shared.Length > 0 && one.View.HasObjectLock && Run.Chance(70))
        {
            SeenVersion version = Run.Pick(shared);
            await LocksFeature.ChangeAsync(Run, one, version);
            await VersioningFeature.DeleteAsync(Run, other, other.View.Find(version)!);
        }
        else if (Run.Chance(50))
        {
            ClientWrite write = new(Run, one);
            await write.SendAsync();
            await new ClientWrite(Run, other) { Key = write.Key }.SendAsync();
        }

        await MeetAsync();
        return true;
    }

    public override Task FinishAsync() => MeetAsync();

    /// <summary>A restored site has forgotten the later conflicts, so its delete of a winner does not cover their losers.</summary>
    public override async Task<Action> SaveAsync(Func<Task> backUp)
    {
        await backUp();
        S3ListedVersion[] known = [.. Home.SiteChanges.Losers];
        return () => Twin.SiteChanges.HiddenLosers.UnionWith(Twin.SiteChanges.Losers.Except(known));
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_links.Select(link => link.DisposeAsync().AsTask()));

    public async Task MeetAsync()
    {
        Run.Log("the sites catch up");
        Meeting meeting = new(Run, _travels);
        _links.ForEach(link => link.Open(Run.Pick(long.MaxValue, Contents.LargeBytes / 2)));
        await meeting.AwaitAsync();
        _links.ForEach(link => link.Cut());
        await meeting.CheckAsync();
    }

    /// <summary>Catches up, excuses the other site, or does neither.</summary>
    /// <returns>Whether lifecycle may act at the site, and whether it must.</returns>
    public async Task<(bool May, bool Must)> PrepareLifecycleAsync(ModelStore site)
    {
        if (Twin.Kind == StoreKind.Released)
        {
            return (false, false);
        }

        if (Run.Chance(50))
        {
            await MeetAsync();
            return (true, site == Home && !Run.AllStores.Any(store => store.Clock.HasJumped || store.View.Versions.Any(one => one.IsLost)));
        }

        if (Run.Chance(30) && !Home.SiteChanges.IsRestored)
        {
            Run.Log($"{site}: excuse the other site");
            await site.Admin.ExcuseSiteAsync($"{(site == Home ? Twin : Home)}", default);
            site.SiteChanges.HasExcuse = true;
        }

        return (site.SiteChanges.HasExcuse, false);
    }
}

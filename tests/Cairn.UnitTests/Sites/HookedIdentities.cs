using Cairn.Federation;
using Cairn.Objects.Buckets;
using Cairn.Objects.Sites;
using Cairn.Objects.Store;
using Cairn.Security.Identities;
using Cairn.Security.Keys;
using Cairn.TestSupport.Simulation.Sites;
using Xunit;

namespace Cairn.UnitTests.Sites;

/// <summary>Gives a simulated site identities, and lets a test interrupt the ledger's access to them.</summary>
internal sealed class HookedIdentities
{
    private const string Folder = "identities/000000000000/";

    private readonly Dictionary<ObjectStore, SiteParts> _nodes = [];

    public HookedIdentities(SimSite site)
    {
        Site = site;
        site.Extend = parts =>
        {
            StoreKeyring keyring = new("password", null, parts.Environment) { Iterations = 1 };
            IdentityStore identities = new(parts.Store.Documents, parts.Environment, keyring, "root");
            IdentityItems items = new(parts.Store, identities);
            _nodes[parts.Store] = parts with { Items = [items] };
            return parts with { Items = [new Hook(this, items)], Identities = new SharedIdentities(items, identities) };
        };
    }

    public SimSite Site { get; }

    public Task BeforeRead { get; set; } = Task.CompletedTask;

    public Task AfterPut { get; set; } = Task.CompletedTask;

    /// <summary>Returns the parts of a node, whose identities bypass the hooks.</summary>
    public SiteParts PartsOf(ObjectStore store) => _nodes[store];

    public async Task<string?> FindAsync(string name) =>
        (await Site.CallAsync(store => FindAsync(store, name)))?.Content;

    public Task<string> PutAsync(string name, string content) =>
        Site.CallAsync(async store => await PutAsync(store, name, content));

    /// <summary>Makes a local change, and returns the content as it was stored.</summary>
    public async Task<string> PutAsync(ObjectStore store, string name, string content)
    {
        string? seen = (await FindAsync(store, name))?.Fingerprint;
        (ItemOutcome outcome, _) = await _nodes[store].Items[0].PutAsync(Folder + name, content, seen, default);
        Assert.Equal(ItemOutcome.Done, outcome);
        return (await FindAsync(store, name))!.Content;
    }

    private async ValueTask<SharedItem?> FindAsync(ObjectStore store, string name) =>
        (await _nodes[store].Items[0].ReadAsync(default)).GetValueOrDefault(Folder + name);

    private sealed class Hook(HookedIdentities owner, IdentityItems items) : ISharedItems
    {
        public string Prefix => items.Prefix;

        public IItemFields? FindFields(string name) => items.FindFields(name);

        public async ValueTask<IReadOnlyDictionary<string, SharedItem>> ReadAsync(CancellationToken cancellationToken)
        {
            await owner.BeforeRead;
            return await items.ReadAsync(cancellationToken);
        }

        public async ValueTask<(ItemOutcome Outcome, string? Fingerprint)> PutAsync(
            string name, string? content, string? seen, CancellationToken cancellationToken)
        {
            (ItemOutcome, string?) result = await items.PutAsync(name, content, seen, cancellationToken);
            await owner.AfterPut;
            return result;
        }
    }
}

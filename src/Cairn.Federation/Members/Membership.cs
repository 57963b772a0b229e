using System.Collections.Concurrent;
using Cairn.Cluster.Transport;
using Cairn.Federation.Formats;
using Cairn.Objects.Buckets;
using Cairn.Objects.Documents;
using Cairn.Objects.Sites;

namespace Cairn.Federation.Members;

/// <summary>Knows the other sites, and decides whose messages count.</summary>
/// <remarks>
/// Invariant: a site is in the roster, durably, before it is told anything. So whoever forgets removals finds, through the rosters,
/// every site that may hold what they removed.
/// Failure: IOException where too few drives answer. Concurrency: any caller.
/// </remarks>
internal sealed class Membership(SiteContext site) : ISharedItems
{
    public const string RosterDocument = ReplicaCatalog.SharedDocumentPrefix + "roster";
    private const string StandingDocument = "sites/standing";

    /// <summary>Every site talks to every other one.</summary>
    private const int MostMembers = 64;

    private readonly ConcurrentDictionary<ulong, (Greeting Greeting, long Heard, TimeSpan Lead)> _heard = new();
    private readonly ConcurrentDictionary<ulong, (Receipt Receipt, long Heard)> _receipts = new();
    private volatile Roster _last = Roster.Empty;

    public string Prefix => "federation/";

    /// <summary>The roster as it was last found, for those who cannot wait.</summary>
    public Roster Last => _last;

    /// <summary>Set by StartAsync.</summary>
    public SiteMember Own { get; private set; } = null!;

    public Func<string> Items { get; set; } = static () => "";

    /// <summary>Describes this site as the receiver of another site's changes.</summary>
    public Func<SiteMember, Receipt?> WriteReceipt { get; set; } = static _ => null;

    public bool IsLeaving { get; set; }

    public bool IsJoining { get; set; } = true;

    public async ValueTask StartAsync(CancellationToken cancellationToken)
    {
        SiteOptions options = site.Options;
        DateTimeOffset now = site.Time.GetUtcNow();
        byte wire = await site.Replicas.FindCommonVersionAsync(cancellationToken);
        await ChangeAsync(
            roster =>
            {
                SiteMember? known = roster.Known.FirstOrDefault(member => member.Id == site.Id);
                DateTimeOffset joined = known?.Joined ?? now;
                string name = options.Name ?? $"site-{Roster.NameOf(site.Id)[..8]}";
                Own = new SiteMember(site.Id, name, options.Addresses, options.Region, options.Priority, joined)
                {
                    // A node that is offline does not lower the version. A node that is rolled back does.
                    Wire = Math.Clamp(known?.Wire ?? 0, wire, ProtocolRange.Current.Newest),
                };
                return roster.With(Own);
            },
            cancellationToken);
        if (site.IsSeeded)
        {
            // The site counts as restored until RestoreSweep has compared it with the others.
            Standing behind = Standing.First with { Forgotten = new Dictionary<ulong, long> { [site.Id] = 1 } };
            await ChangeStandingAsync(known => known.Learn(behind), cancellationToken);
        }
    }

    /// <summary>Announces a higher wire version once the last node of this site supports it.</summary>
    public async ValueTask RefreshVersionAsync(CancellationToken cancellationToken)
    {
        byte announced = _last.Known.FirstOrDefault(member => member.Id == site.Id)?.Wire ?? 0;
        if (announced != Own.Wire || (announced < ProtocolRange.Current.Newest
            && await site.Replicas.FindCommonVersionAsync(cancellationToken) > announced))
        {
            await StartAsync(cancellationToken);
        }
    }

    public async ValueTask<Roster> FindAsync(CancellationToken cancellationToken) =>
        _last = await site.FindAsync(RosterDocument, SiteJson.Default.Roster, cancellationToken) ?? Roster.Empty;

    /// <summary>The change is pure, and returns null to leave the roster as it is.</summary>
    public async ValueTask<Roster> ChangeAsync(Func<Roster, Roster?> change, CancellationToken cancellationToken) =>
        _last = await site.UpdateAsync(RosterDocument, SiteJson.Default.Roster, roster => change(roster ?? Roster.Empty), cancellationToken)
            ?? Roster.Empty;

    public async ValueTask<Standing> FindStandingAsync(CancellationToken cancellationToken) =>
        await site.FindAsync(StandingDocument, SiteJson.Default.Standing, cancellationToken) ?? Standing.First;

    public async ValueTask<Standing> ChangeStandingAsync(Func<Standing, Standing?> change, CancellationToken cancellationToken) =>
        await site.UpdateAsync(StandingDocument, SiteJson.Default.Standing, known => change(known ?? Standing.First), cancellationToken)
        ?? Standing.First;

    /// <returns>The last greeting of a site, how long ago it came, and how far that site's clock was ahead; null: none came.</returns>
    public (Greeting Greeting, TimeSpan Silence, TimeSpan Lead)? FindHeard(ulong other) =>
        _heard.TryGetValue(other, out (Greeting Greeting, long Heard, TimeSpan Lead) last)
            ? (last.Greeting, site.Time.GetElapsedTime(last.Heard), last.Lead)
            : null;

    /// <returns>The last receipt of a site and its age, or null.</returns>
    public (Receipt Receipt, TimeSpan Age)? FindReceipt(ulong other) =>
        _receipts.TryGetValue(other, out (Receipt Receipt, long Heard) last) ? (last.Receipt, site.Time.GetElapsedTime(last.Heard)) : null;

    /// <summary>Where a site may be reached. One that has moved says so before its new entry can be fetched from it.</summary>
    public IEnumerable<NodeAddress> AddressesOf(SiteMember other) =>
        (FindHeard(other.Id)?.Greeting.From.Addresses ?? []).Union(other.Addresses);

    public async ValueTask<Greeting> GreetAsync(ulong to, CancellationToken cancellationToken) =>
        new(Own, await FindStandingAsync(cancellationToken), Items(), site.Time.GetUtcNow(), site.Options.Version)
        {
            To = to,
            IsLeaving = IsLeaving,
            IsJoining = IsJoining,
            IsOut = _last.IsOut(to),
        };

    /// <summary>Takes in the greeting of another site.</summary>
    /// <param name="greeting">Of a request or an answer.</param>
    /// <param name="allowsRestored">The call is one that a restored site needs in order to catch up.</param>
    /// <param name="asked">For an answer, which may have been long on its way: this site's standing when it asked.</param>
    /// <param name="cancellationToken">The site may have become a member.</param>
    /// <returns>Null: the message counts. Otherwise why not, in a sentence.</returns>
    public async ValueTask<string?> AdmitAsync(Greeting greeting, bool allowsRestored, Standing? asked, CancellationToken cancellationToken)
    {
        SiteMember from = greeting.From;
        if (from.Id == site.Id || (greeting.To != 0 && greeting.To != site.Id))
        {
            return from.Id == site.Id
                ? $"Sites {Own.Name} and {from.Name} are the same store or copies of the same store. Start a new site with empty drives."
                : $"This address now belongs to a different store: site {Own.Name}.";
        }

        Roster roster = await FindAsync(cancellationToken);
        bool isOusted = greeting is { IsOut: true, To: not 0 } && !roster.IsOut(site.Id) && !roster.IsOut(from.Id);
        if (isOusted || (!roster.Entries.ContainsKey(Roster.EntryOf(from.Id)) && roster.Members.Count < MostMembers))
        {
            roster = await ChangeAsync(
                present => isOusted ? present.With(Roster.RemovalOf(site.Id), "{}")
                    : present.Entries.ContainsKey(Roster.EntryOf(from.Id)) ? null
                    : present.With(from),
                cancellationToken);
        }

        if (roster.IsOut(site.Id) || roster.Find(from.Id) is null)
        {
            string name = roster.IsOut(site.Id) ? Own.Name : from.Name;
            return roster.IsOut(site.Id) || roster.IsOut(from.Id)
                ? $"Site {name} was removed from the federation or replaced. It can rejoin with empty drives."
                : $"A federation can have at most {MostMembers} sites.";
        }

        TimeSpan lead = greeting.Now - site.Time.GetUtcNow();
        (Greeting, long, TimeSpan) heard = (greeting, site.Time.GetTimestamp(), lead);
        _heard.AddOrUpdate(from.Id, heard, (_, last) => IsOvertaken(greeting, last.Greeting, last.Heard) ? last : heard);
        if (greeting.Receipt is { Problems: not null, LocalBuckets: not null } receipt)
        {
            _receipts[from.Id] = (receipt, site.Time.GetTimestamp());
        }

        site.Replicas.Stamps.NoteClock(lead, hasOlderSite: roster.Members.Any(IsOlder));
        Standing own = await FindStandingAsync(cancellationToken);
        own = own.Learn(greeting.Standing) is null
            ? own
            : await ChangeStandingAsync(known => known.Learn(greeting.Standing), cancellationToken);
        string? restored = own.IsBehind(site.Id, own.Burials) ? Own.Name
            : (asked ?? own).IsBehind(from.Id, greeting.Standing.Burials) ? from.Name
            : null;
        return restored is null || allowsRestored ? null : $"Site {restored} was restored from a backup and is catching up.";
    }

    public async ValueTask<IReadOnlyDictionary<string, SharedItem>> ReadAsync(CancellationToken cancellationToken)
    {
        Document? stored = (await site.Store.Documents.ReadAsync(RosterDocument, cancellationToken)).OrNone().Demand();
        Roster roster = SiteContext.Decode(stored, SiteJson.Default.Roster) ?? Roster.Empty;
        return roster.Entries.ToDictionary(entry => Prefix + entry.Key, entry => SharedItem.Of(entry.Value));
    }

    public async ValueTask<(ItemOutcome Outcome, string? Fingerprint)> PutAsync(
        string name, string? content, string? seen, CancellationToken cancellationToken)
    {
        // No entry is ever removed, and only this site knows what it is.
        string entry = name[Prefix.Length..];
        if (content is null || (entry == Roster.EntryOf(site.Id) && SharedItem.Of(content).Fingerprint != seen))
        {
            return (ItemOutcome.Refused, null);
        }

        Roster after = await ChangeAsync(
            roster => SharedItem.Of(roster.Entries.GetValueOrDefault(entry))?.Fingerprint == seen ? roster.With(entry, content) : null,
            cancellationToken);
        return after.Entries.GetValueOrDefault(entry) == content
            ? (ItemOutcome.Done, SharedItem.Of(content).Fingerprint)
            : (ItemOutcome.Postponed, null);
    }

    // Messages travel on several connections, and nothing follows the last one to correct a late arrival. The age is limited, because
    // the site may start again with a clock that went back.
    private bool IsOvertaken(Greeting greeting, Greeting last, long heard) =>
        last.IsLeaving && greeting.Now < last.Now && site.Time.GetElapsedTime(heard) < site.Options.FailureAfter;

    // Greetings take precedence, because the change that raises a version in the roster may itself have a future stamp.
    private bool IsOlder(SiteMember member) =>
        ((FindHeard(member.Id)?.Greeting.From ?? member).Wire ?? 0) < ProtocolRange.WithIntegrity;
}

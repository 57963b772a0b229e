using System.Globalization;
using System.Text.Json;
using Cairn.Federation.Rules;

namespace Cairn.Federation.Formats;

/// <summary>The document of the federation: which sites there are, which were removed, and the rules for all.</summary>
/// <remarks>
/// Its entries are shared items. Each site writes its own entry, and a removal is an entry that is never taken back, so sites need no
/// majority to agree on them. Immutable.
/// </remarks>
/// <param name="Entries">JSON texts by name.</param>
internal sealed record Roster(IReadOnlyDictionary<string, string> Entries)
{
    public const string RulesEntry = "rules";

    private const string MemberPrefix = "member-";

    public static Roster Empty { get; } = new(new Dictionary<string, string>());

    /// <summary>All that ever were members, by id.</summary>
    internal IReadOnlyList<SiteMember> Known => field ??=
    [
        .. Entries.Where(entry => entry.Key.StartsWith(MemberPrefix, StringComparison.Ordinal))
            .Select(entry => JsonSerializer.Deserialize(entry.Value, SiteJson.Default.SiteMember)!)
            .OrderBy(member => member.Id),
    ];

    /// <summary>Those that were neither removed nor replaced, by id.</summary>
    internal IReadOnlyList<SiteMember> Members => field ??=
        [.. Known.Where(member => !Entries.ContainsKey(RemovalOf(member.Id)) && !Known.Any(other => other.Replaces(member)))];

    internal ReplicationRules Rules => field ??= ReplicationRules.Read(Entries.GetValueOrDefault(RulesEntry));

    public static string EntryOf(ulong site) => MemberPrefix + NameOf(site);

    public static string RemovalOf(ulong site) => "removed-" + NameOf(site);

    /// <summary>The entry holds a number that is drawn for each excuse.</summary>
    public static string ExcuseOf(ulong site) => "excused-" + NameOf(site);

    /// <summary>The entry holds a Closing while the site is leaving. No entry is ever removed, so it holds null afterwards.</summary>
    public static string ClosingOf(ulong site) => "closing-" + NameOf(site);

    public static string NameOf(ulong site) => site.ToString("x16", CultureInfo.InvariantCulture);

    public string? FindExcuse(ulong site) => Entries.GetValueOrDefault(ExcuseOf(site));

    /// <summary>Takes the name that ClosingOf returns.</summary>
    public Closing? FindClosing(string entry) =>
        Entries.GetValueOrDefault(entry) is ['{', ..] text ? JsonSerializer.Deserialize(text, SiteJson.Default.Closing) : null;

    public SiteMember? Find(ulong site) => Members.FirstOrDefault(member => member.Id == site);

    /// <summary>It was a member, and is none any more.</summary>
    public bool IsOut(ulong site) => Entries.ContainsKey(RemovalOf(site)) || (Entries.ContainsKey(EntryOf(site)) && Find(site) is null);

    /// <summary>The members that a site exchanges with: none once it is out.</summary>
    public IReadOnlyList<SiteMember> OthersOf(ulong site) => IsOut(site) ? [] : [.. Members.Where(member => member.Id != site)];

    public int PriorityOf(ulong site) => Known.FirstOrDefault(member => member.Id == site)?.Priority ?? int.MaxValue;

    public Roster With(string entry, string text) => new(new Dictionary<string, string>(Entries) { [entry] = text });

    public Roster With(string entry, Closing? closing) => With(entry, JsonSerializer.Serialize(closing!, SiteJson.Default.Closing));

    public Roster With(SiteMember member) => With(EntryOf(member.Id), JsonSerializer.Serialize(member, SiteJson.Default.SiteMember));
}

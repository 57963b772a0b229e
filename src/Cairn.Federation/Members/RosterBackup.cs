using System.Text.Json;
using Cairn.Federation.Formats;

namespace Cairn.Federation.Members;

/// <summary>Selects what a backup keeps of a federation. A restored store is a new site, so it gets the rules but no members.</summary>
public static class RosterBackup
{
    public const string DocumentName = Membership.RosterDocument;

    public static byte[] KeepOnlyRules(ReadOnlySpan<byte> document)
    {
        Roster roster = JsonSerializer.Deserialize(document, SiteJson.Default.Roster)!;
        Roster rules = new(roster.Entries.Where(entry => entry.Key == Roster.RulesEntry).ToDictionary());
        return JsonSerializer.SerializeToUtf8Bytes(rules, SiteJson.Default.Roster);
    }
}

using Cairn.Federation.Formats;
using Cairn.Federation.Rules;

namespace Cairn.Federation.Running.Quorum;

/// <summary>The sites that a write waits for.</summary>
/// <param name="Others">The other sites of this region that get the bucket.</param>
/// <param name="Needed">How many of them have to hold a write, beside this one. More than there are while seeds were never met.</param>
internal sealed record Electorate(IReadOnlyList<SiteMember> Others, int Needed)
{
    public static Electorate Of(SiteContext site, Roster roster, ReplicationRules rules, ReplicationMode mode)
    {
        SiteOptions options = site.Options;
        SiteMember[] others = [.. roster.OthersOf(site.Id).Where(other => other.Region == options.Region && rules.Reaches(other))];

        // A site that has met nobody yet must not take itself for the majority.
        int expected = Math.Min(options.Factor, options.Seeds.Except(options.Addresses).Count() + 1);

        // Neither must a removed site, whose writes reach nobody, while the others may grant the same conditions.
        int all = others.Length + 1 + (roster.IsOut(site.Id) ? 1 : Math.Max(0, expected - roster.Known.Count));
        return new Electorate(others, mode switch { ReplicationMode.Sync => all - 1, ReplicationMode.Quorum => all / 2, _ => 0 });
    }
}

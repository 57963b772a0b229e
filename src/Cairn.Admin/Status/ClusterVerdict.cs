using Cairn.Client.Admin;
using Cairn.Objects;
using Cairn.Objects.Layout;
using Cairn.Objects.Safety;

namespace Cairn.Admin.Status;

/// <summary>Sums up the health of a store in one code.</summary>
/// <remarks>
/// Invariant: the code is "well" only if every drive is confirmed to be complete, every node has reported, and no advice says that
/// something fails. See: docs/design/safety.md.
/// </remarks>
internal static class ClusterVerdict
{
    public const string Well = "well";

    /// <summary>All codes, from the worst to the best. The verdict is the first one that applies.</summary>
    private static readonly (string Code, Func<StoreSafety, Advice[], bool> Applies)[] Rules =
    [
        ("dataLost", (_, advice) => Has(advice, "dataLost")),
        ("readsFail", (safety, _) => !safety.Quorum.CanRead),
        ("writesFail", (safety, _) => !safety.Quorum.CanWrite),
        ("siteQuorumLost", (_, advice) => Has(advice, "siteQuorumLost")),
        ("keyMissing", (_, advice) => Has(advice, "keyMissing")),
        ("writesAtRisk", (safety, _) => safety.Quorum.AtRisk > 0),
        ("resourceExhausted", (_, advice) => Has(advice, "resourceExhausted")),
        ("noRedundancy", (_, advice) => Has(advice, SafetyAdvice.NoRedundancy)),
        ("serviceFailing", (_, advice) => Has(advice, "tablesFailing", "backupFailing", "replicationFailing", "eventsFailing")),
        ("unknown", (_, advice) => Has(advice, SafetyAdvice.Unknown)),
        ("degraded", (safety, advice) => !safety.IsComplete || advice.Any(found => IsFailure(found, safety.Layout))),
        (Well, (_, _) => true),
    ];

    public static IEnumerable<string> Codes => Rules.Select(rule => rule.Code);

    public static VerdictReport Of(VerdictFacts facts, DateTimeOffset now)
    {
        StoreSafety safety = facts.Safety;
        QuorumStatus quorum = safety.Quorum;
        HashSet<string> reporting = [.. facts.Nodes.Given.Select(given => given.Node)];
        NodeStatus[] silent = [.. facts.Members.Where(node => !reporting.Contains(node.Name))];
        NodeStatus[] away = [.. silent.Where(ClusterAdvice.IsAway)];
        string[] missing = [.. away.Select(node => node.Name)];
        IEnumerable<Advice> found =
        [
            .. facts.Nodes.Given.SelectMany(given => given.Answer.Advice),
            .. SafetyAdvice.Find(facts, missing),
            .. SafetyAdvice.FindLostMajority(safety),
            .. silent.SelectMany(ClusterAdvice.FindInDrives),
            .. facts.StoreAdvice,
            .. CodeChangeReports.FindAdvice(facts),
        ];

        // Equal remedies from different nodes do not compare as equal, and the message contains the command anyway.
        Advice[] advice = [.. found.DistinctBy(one => one with { Remedy = null }).OrderBy(one => one.Urgency, StringComparer.Ordinal)];
        double? silence = away.Max(node => node.SilentSeconds);
        int shared = facts.Nodes.Given.Select(given => given.Answer.DrivesOnOneDevice).DefaultIfEmpty().Max();
        return new VerdictReport
        {
            Code = Rules.First(rule => rule.Applies(safety, advice)).Code,
            Safety = Describe(facts, hasSiteQuorum: !Has(advice, "siteQuorumLost")),
            SpareShards = safety.SpareShards,
            ParityShards = quorum.ParityShards,
            DrivesOnOneDevice = shared > 1 ? shared : null,
            Partitions = quorum.Partitions,
            PartitionsAtRisk = quorum.AtRisk,
            PartitionsWithoutWrites = quorum.Unwritable,
            PartitionsWithoutReads = quorum.Unreadable,
            Since = silence is { } seconds ? now - TimeSpan.FromSeconds(seconds) : null,
            Backup = facts.Backup?.State == BackupReports.Off ? null : facts.Backup,
            AsOf = now,
            Missing = missing,
            Advice = advice,
        };
    }

    private static SafetyReport Describe(VerdictFacts facts, bool hasSiteQuorum)
    {
        StoreSafety safety = facts.Safety;
        NodeAdvice[] nodes = [.. facts.Nodes.Given.Select(given => given.Answer)];
        LayoutDrive[] drives = [.. safety.Layout.Drives.Where(drive => drive.Duty != LayoutDuty.Left)];
        bool canWrite = hasSiteQuorum && safety.Writes is not null;
        return new SafetyReport
        {
            Reads = Describe(safety.Reads),
            ReducedReads = Describe(safety.ReducedReads),
            Writes = canWrite ? Describe(safety.Writes) : null,
            Accepts = new AcceptedWrites(
                canWrite,
                hasSiteQuorum && safety.ReducedWrites is not null,
                canWrite && nodes.Length > 0 && nodes.All(node => node.CanEncrypt),
                hasSiteQuorum && safety.Deletes is not null),
            SpareVoters = safety.SpareVoters,
            CanDecrypt = CanDecrypt(nodes),
            Nodes = drives.DistinctBy(drive => drive.Node).Count(),
            Zones = drives.DistinctBy(drive => drive.Zone).Count(),
            ByZone = safety.Zones.Count > 0 ? DescribeZones(facts, canWrite) : null,
        };
    }

    private static ZoneReport[] DescribeZones(VerdictFacts facts, bool canWrite)
    {
        return ZoneReports.Describe(
            facts.Safety.Zones.Select(zone => zone with { WritesSurvive = zone.WritesSurvive && canWrite }),
            ZoneCapacity.FindPresentLimits(facts.Safety.Layout, facts.Safety.Drives.Space.FindShareBytes));
    }

    private static bool? CanDecrypt(NodeAdvice[] nodes)
    {
        if (nodes.Any(node => node.CanDecrypt == false))
        {
            return false;
        }

        return nodes.Length > 0 && nodes.All(node => node.CanDecrypt == true) ? true : null;
    }

    private static FailureMargin? Describe(Margin? margin) => margin is { } known ? new(known.Drives, known.Nodes, known.Zones) : null;

    private static bool IsFailure(Advice advice, StoreLayout layout) =>
        advice.Urgency == ClusterAdvice.Bad || (advice.Code == "nodeAway" && layout.HasNode(advice.Subject));

    private static bool Has(Advice[] advice, params string[] codes) => advice.Any(found => codes.Contains(found.Code));
}

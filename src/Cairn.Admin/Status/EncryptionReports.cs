using Cairn.Client.Admin;
using Cairn.Objects.Encryption;
using Cairn.Objects.Jobs;
using Cairn.Objects.Passes;
using Cairn.Security.Keys;

namespace Cairn.Admin.Status;

/// <summary>The master keys of all nodes, beside those that objects need.</summary>
internal static class EncryptionReports
{
    public static EncryptionStatus Of(
        IReadOnlyList<NodeJobs> nodes, UsedMasterKeys used, PassStatus? rotation, ILookup<string, string> bucketsByKey) => new()
    {
        Rotation = rotation is null ? null : Of(rotation),
        Problems = FindProblems(nodes, used),
        Keys =
        [
            .. nodes
                .SelectMany(node => node.MasterKeys?.Keys ?? [])
                .Concat(used.Keys
                    .Where(key => !nodes.Any(node => Has(node, key.Fingerprint) == true))
                    .Select(key => new MasterKeyDescription(key.Name, key.Fingerprint)))
                .Distinct()
                .Select(key => Describe(key, nodes, used, IsNamesake(key, nodes) ? [] : [.. bucketsByKey[key.Name]])),
        ],
        Nodes =
        [
            .. nodes.OrderBy(node => node.Node, StringComparer.Ordinal).Select(node => new EncryptionNode
            {
                Name = node.Node,
                IsKnown = node.MasterKeys is not null,
                Current = node.MasterKeys is { Keys: [var first, ..] } ? first.Name : null,
                Source = node.MasterKeys?.Source,
                Problem = node.MasterKeys?.Problem,
            }),
        ],
    };

    public static RotationStatus Of(PassStatus pass)
    {
        RotationPlan plan = RotationPlan.Parse(pass.Run);
        return new RotationStatus
        {
            Target = plan.Target,
            From = plan.From,
            Started = pass.Begun,
            Ended = pass.Ended,
            Progress = pass.Progress,
            Seen = pass.Counts.Seen,
            Changed = pass.Counts.Changed,
            Failed = pass.Counts.Failed,
        };
    }

    private static string[]? FindProblems(IReadOnlyList<NodeJobs> nodes, UsedMasterKeys used)
    {
        IEnumerable<string> unknown = nodes.Select(node => node.KeyCoverage?.Unknown).OfType<string>().Distinct();
        string[] problems = [.. used.DescribeUnidentified(), .. unknown];
        return problems.Length == 0 ? null : problems;
    }

    /// <summary>Whether every node resolves the key's name to another key, so that no bucket can encrypt with it.</summary>
    private static bool IsNamesake(MasterKeyDescription key, IReadOnlyList<NodeJobs> nodes) => nodes.All(node =>
        node.MasterKeys?.Keys.FirstOrDefault(other => other.Name == key.Name) is { } first && first != key);

    /// <returns>Null if the node has not reported its keys.</returns>
    private static bool? Has(NodeJobs node, string fingerprint) =>
        node.MasterKeys?.Keys.Any(key => key.Fingerprint == fingerprint);

    private static MasterKeyStatus Describe(MasterKeyDescription key, IReadOnlyList<NodeJobs> nodes, UsedMasterKeys used, string[] buckets)
    {
        // A key that was renamed has an entry for each name, and is needed as long as any of them is.
        UsedMasterKey[] uses = [.. used.Keys.Where(use => use.Fingerprint == key.Fingerprint)];
        UsedMasterKey? use = Array.Find(uses, entry => entry.Unused is null) ?? uses.MaxBy(entry => entry.Unused);
        return new MasterKeyStatus
        {
            Name = key.Name,
            Fingerprint = key.Fingerprint,
            UsedSince = use?.Since,
            UnusedSince = buckets.Length == 0 ? use?.Unused : null,
            DefaultOf = buckets.Length == 0 ? null : buckets,
            Nodes = NamesOf(node => Has(node, key.Fingerprint) == true),
            MissingOn = use is { Unused: null } ? NamesOf(node => Has(node, key.Fingerprint) == false) : [],
        };

        string[] NamesOf(Func<NodeJobs, bool> isMeant) =>
            [.. nodes.Where(isMeant).Select(node => node.Node).Order(StringComparer.Ordinal)];
    }
}

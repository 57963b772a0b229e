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
        Keys =
        [
            .. nodes
                .SelectMany(node => node.MasterKeys?.Keys ?? [])
                .Concat(used.Keys.Select(key => new MasterKeyDescription(key.Name, key.Fingerprint)))
                .Distinct()
                .Select(key => Describe(key, nodes, used, [.. bucketsByKey[key.Name]])),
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

    private static MasterKeyStatus Describe(MasterKeyDescription key, IReadOnlyList<NodeJobs> nodes, UsedMasterKeys used, string[] buckets)
    {
        UsedMasterKey? use = used.Keys.FirstOrDefault(use => use.Name == key.Name && use.Fingerprint == key.Fingerprint);
        return new MasterKeyStatus
        {
            Name = key.Name,
            Fingerprint = key.Fingerprint,
            UsedSince = use?.Since,
            UnusedSince = buckets.Length == 0 ? use?.Unused : null,
            DefaultOf = buckets.Length == 0 ? null : buckets,
            Nodes = NamesOf(node => node.MasterKeys?.Keys.Contains(key) == true),
            MissingOn = use is { Unused: null } ? NamesOf(node => node.MasterKeys?.Keys.Contains(key) == false) : [],
        };

        string[] NamesOf(Func<NodeJobs, bool> isMeant) =>
            [.. nodes.Where(isMeant).Select(node => node.Node).Order(StringComparer.Ordinal)];
    }
}

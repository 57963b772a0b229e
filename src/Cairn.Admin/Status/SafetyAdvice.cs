using Cairn.Client.Admin;
using Cairn.Cluster.Transport;
using Cairn.Objects.Formation;
using Cairn.Objects.Layout;
using Cairn.Objects.Safety;
using Cairn.Primitives.Remedies;

namespace Cairn.Admin.Status;

/// <summary>Explains to an operator why the margins of a store are smaller than they should be.</summary>
internal static class SafetyAdvice
{
    public const string NoRedundancy = "noRedundancy";
    public const string NodeOlder = "nodeOlder";
    public const string Unknown = "unknown";

    /// <param name="facts">The reports of the nodes.</param>
    /// <param name="away">The nodes that are offline.</param>
    public static IEnumerable<Advice> Find(VerdictFacts facts, IReadOnlyList<string> away)
    {
        StoreSafety safety = facts.Safety;
        string urgency = safety.Quorum is { CanRead: true, CanWrite: true } ? ClusterAdvice.Warn : ClusterAdvice.Bad;
        foreach (string node in away.Union(facts.UnsupportedNodes))
        {
            yield return facts.UnsupportedNodes.Contains(node)
                ? new Advice(NodeOlder, node, PeerRelease.DescribeUnsupported(node), ClusterAdvice.Bad)
                : new Advice("nodeAway", node, "The node is not responding. Start it, or check its power and network.", urgency);
        }

        foreach ((string from, string to) in safety.BrokenLinks)
        {
            yield return new Advice(
                "linkDown", $"{from} to {to}", $"{from} cannot use the drives of {to}. Check the network between the two.", urgency);
        }

        foreach (LayoutDrive drive in safety.Layout.Drives.Where(drive => safety.Stalled.Contains(drive.Id.ToString())))
        {
            string? path = facts.Nodes.Given.Select(given => given.Answer.DrivePaths.GetValueOrDefault(drive.Id.ToString()))
                .FirstOrDefault(known => known is not null);
            yield return new Advice(
                "driveFailing",
                $"{drive.Node} {path ?? $"drive {drive.Id}"}",
                "The drive does not complete writes. Check whether its device hangs, or its file system is frozen or read-only.",
                ClusterAdvice.Bad);
        }

        foreach (string node in facts.Nodes.Missing.Select(node => node.Node).Union(safety.Unreported))
        {
            if (safety.Layout.HasNode(node) && !away.Contains(node) && !facts.UnsupportedNodes.Contains(node))
            {
                string cause = safety.SpareVoters is null
                    ? "The node does not report its health. It may be waiting for a majority of the voters."
                    : "The node did not report its health in time. If this persists, check its load and its log, "
                        + "and measure its links with 'cairn admin network'.";
                yield return new Advice(Unknown, node, cause, ClusterAdvice.Warn);
            }
        }

        if (safety.IsHealing)
        {
            yield return new Advice(
                "healing",
                "Healing",
                "Some data has less redundancy until healing finishes. 'cairn admin status' shows the progress.",
                ClusterAdvice.Warn);
        }

        if (DescribeWeakPoint(safety.Layout) is { } warning)
        {
            yield return new Advice(NoRedundancy, "Layout", warning, ClusterAdvice.Bad);
        }
        else if (WeakPoint.FindInOldCode(safety.Layout) is { } weak)
        {
            string unit = weak switch
            {
                { Unit: FailureUnit.Drive } => "one drive",
                { Unit: FailureUnit.Node } => $"the node {weak.Name}",
                { Name: "" } => "the nodes that have no zone",
                _ => $"the zone {weak.Name}",
            };
            yield return new Advice(
                NoRedundancy,
                "Layout",
                $"Losing {unit} may lose data until the erasure code has changed to {safety.Layout.Standard}.",
                ClusterAdvice.Bad);
        }
    }

    /// <summary>Reports that the voters of a cluster have no majority.</summary>
    public static IEnumerable<Advice> FindLostMajority(StoreSafety safety)
    {
        string[] nodes = [.. safety.Layout.Drives.Select(drive => drive.Node).Distinct().Where(safety.Layout.HasNode)];
        if (safety.SpareVoters is null && nodes.Length > 1)
        {
            string running = nodes.Except(safety.Unreported).FirstOrDefault(nodes[0]);
            Remedy remedy = ClusterReform.RemedyFor(running);
            string message = "Too few voters are working, so no node can start and the layout cannot change. Do not "
                + "restart the healthy nodes. Start the others, with empty drives if theirs are lost for good. "
                + $"If they keep waiting, re-form the cluster. {remedy.Describe()}";
            yield return new Advice("noMajority", "Voters", message, ClusterAdvice.Bad) { Remedy = remedy };
        }
    }

    /// <summary>Advises a wider code if the store has grown since its code was chosen automatically.</summary>
    /// <remarks>This plans whole layouts, which is too costly for the verdict. The doctor reports it.</remarks>
    public static IEnumerable<Advice> FindOutgrownCode(StoreLayout layout)
    {
        // The verdict already names the remedy for a store that one lost drive would damage.
        bool isCandidate = !layout.IsChanging
            && AutomaticCode.IsAutomatic(layout)
            && WeakPoint.Find(layout) is not { Unit: FailureUnit.Drive };
        if (isCandidate && AutomaticCode.Find(layout, layout.Drives) is { } code)
        {
            yield return new Advice(
                "codeOutgrown",
                "Erasure code",
                $"The store has outgrown its erasure code {layout.Standard}, and a store of its size gets {code}. "
                + "Change the code with 'cairn admin layout apply --code auto', or keep it with '--keep-code'.",
                ClusterAdvice.Warn);
        }
    }

    /// <returns>Null if the layout survives the loss of any one of its drives, nodes and zones, or has only one.</returns>
    public static string? DescribeWeakPoint(StoreLayout layout) => WeakPoint.Find(layout) switch
    {
        null => null,
        { Unit: FailureUnit.Drive } =>
            "One lost drive loses data, because each object has only one copy. "
            + "Give the store an erasure code that fits its drives with 'cairn admin layout apply --code auto'.",
        { Unit: FailureUnit.Node, Name: var node } =>
            $"Losing the node {node} loses data, because it holds more shards of an object than the parity covers. "
            + "Add nodes, spread the drives evenly over the nodes, or choose a code with more parity ('--code').",
        { Name: "" } =>
            "One lost zone may lose data, because too many nodes have no zone. "
            + "Assign a zone to every node with 'cairn admin layout apply'.",
        { Name: var zone } =>
            $"Losing the zone {zone} loses data, because it holds more shards of an object than the parity covers. "
            + "Spread the nodes evenly over the zones.",
    };
}

using Cairn.Objects.Layout;

namespace Cairn.Objects.Safety;

/// <summary>Says whether any one node can be stopped now.</summary>
/// <remarks>
/// Invariant: a permanent weakness, such as a lost object or a store of two nodes, is only a warning. Otherwise such a
/// store could never be upgraded. A shared disk does not matter, because stopping a node leaves the disk running.
/// See: docs/design/safety.md.
/// </remarks>
/// <param name="WaitsFor">A sentence for each reason to wait.</param>
/// <param name="Warnings">A sentence for each effect of a restart that waiting does not prevent.</param>
public sealed record RestartVerdict(IReadOnlyList<string> WaitsFor, IReadOnlyList<string> Warnings)
{
    public const string Healing = "A drive is offline or is still catching up on writes that it missed.";

    public static string DescribeAbsent(string node) => $"{node} is not in service.";

    internal static RestartVerdict Compute(StoreSafety safety)
    {
        List<string> waitsFor = [.. FindFaults(safety).Distinct()];
        if (waitsFor.Count > 0)
        {
            return new RestartVerdict(waitsFor, []);
        }

        List<string> warnings = [];
        MarginsOfLayout healthy = MarginsOfLayout.ComputeTarget(safety.Layout);
        if (healthy.Writes.Nodes == 0)
        {
            warnings.Add($"{(healthy.Reads.Nodes == 0 ? "Reads and writes" : "Writes")} can fail while a node is down, "
                + "because the other nodes hold too few shards.");
        }
        else if (safety.Deletes is not { Nodes: > 0 })
        {
            waitsFor.Add("Stopping a node would fail requests until the layout change has ended.");
        }
        else if (safety.Writes is { Nodes: 0 })
        {
            waitsFor.Add("Stopping a node would fail writes, because drives are full. Delete objects, or add drives.");
        }
        else if (safety.Reads is not { Nodes: > 0 })
        {
            warnings.Add("Damaged objects may be unreadable while a node is down. See 'cairn admin verdict'.");
        }
        else if (safety.ReducedReads is not { Nodes: > 0 })
        {
            warnings.Add("REDUCED_REDUNDANCY objects may be unreadable while a node is down.");
        }

        return new RestartVerdict(waitsFor, warnings);
    }

    private static IEnumerable<string> FindFaults(StoreSafety safety)
    {
        foreach (LayoutDrive drive in safety.Layout.Drives.Where(drive => safety.Drives.Unavailable.Contains(drive.Id)))
        {
            if (safety.Unreported.Contains(drive.Node))
            {
                yield return DescribeAbsent(drive.Node);
            }
            else if (safety.Stalled.Contains(drive.Id.ToString()))
            {
                yield return $"A drive of {drive.Node} does not complete writes.";
            }
            else
            {
                bool isCutOff = safety.BrokenLinks.Any(link => link.To == drive.Node);
                yield return isCutOff ? $"Not all nodes can reach {drive.Node}." : Healing;
            }
        }

        if (safety.IsCatchingUp)
        {
            yield return Healing;
        }
    }
}

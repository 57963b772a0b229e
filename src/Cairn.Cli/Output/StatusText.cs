using System.Globalization;
using Cairn.Client.Admin;

namespace Cairn.Cli.Output;

/// <summary>A cluster's status for people.</summary>
internal static class StatusText
{
    public static void Write(ClusterStatus status, VerdictReport? verdict, TextWriter output)
    {
        LayoutStatus layout = status.Layout;
        output.WriteLine($"Deployment {status.Deployment}, as seen by {status.AnsweredBy}");
        string codes = DescribeCodes(layout.Width, layout.StandardParity, layout.ReducedParity);
        if (layout.CodeChange is { } change)
        {
            string old = DescribeCodes(change.OldWidth, change.OldStandardParity, change.OldReducedParity);
            codes = $"{old}, changing to {codes}";
        }

        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"Layout {layout.Epoch}: {codes}; {DescribeHealth(status, verdict)}"
            + $"{(status.CanWrite == false ? "; writes are refused" : "")}"));
        if (verdict is not (null or { Code: "well" }))
        {
            output.WriteLine($"{VerdictText.Summarize(verdict)} See 'cairn admin verdict'.");
        }

        foreach (ReadinessReason reason in status.Reasons ?? [])
        {
            output.WriteLine(reason.Message);
        }

        if (layout.CodeChange?.WaitsFor is { } obstacle)
        {
            output.WriteLine($"The change of the erasure code cannot finish. {SafeText.Of(obstacle)}");
        }

        output.WriteLine();
        var nodes = new TextTable("NODE", "STATE", "DRIVES", "VERSION", "ADDRESS", "SILENT", "ROUND TRIP", "CLOCK");
        foreach (NodeStatus node in status.Nodes)
        {
            nodes.Add(
                node.Name,
                StateOf(node),
                $"{node.Drives.Count(drive => drive.State == "online")} of {node.Drives.Count} online",
                node.Version ?? "-",
                node.Address ?? "-",
                Seconds(node.SilentSeconds),
                node.RoundTripMs is { } ms ? string.Create(CultureInfo.InvariantCulture, $"{ms:F1} ms") : "-",
                Seconds(node.ClockDeviationSeconds));
        }

        nodes.Write(output);
        WriteDrives(status, output);
        JobText.Write(status.Nodes, output);
    }

    // Upgrade scripts wait for the word "healthy", so problems that do not concern the drives must not withhold it.
    private static string DescribeHealth(ClusterStatus status, VerdictReport? verdict)
    {
        bool hasFault = !status.IsWhole
            || verdict?.Advice.Any(one => one.Code is "driveFailing" or "linkDown" or "healing") == true;
        return (hasFault, verdict) switch
        {
            (false, null or { Safety: null } or { Code: "unknown" }) => "healthy as far as this node knows",
            (false, { Code: "well" }) => "healthy",
            (false, { Code: "noRedundancy" or "serviceFailing" }) => "healthy drives",
            _ => "not healthy",
        };
    }

    private static string DescribeCodes(int width, int standardParity, int reducedParity) => string.Create(
        CultureInfo.InvariantCulture,
        $"{width - standardParity}+{standardParity}, reduced {width - reducedParity}+{reducedParity}");

    private static void WriteDrives(ClusterStatus status, TextWriter output)
    {
        var drives = new TextTable("DRIVE", "NODE", "PATH", "STATE", "USED", "FREE", "QUARANTINED", "HEALING", "LEFT");
        foreach (NodeStatus node in status.Nodes)
        {
            foreach (DriveStatus drive in node.Drives)
            {
                drives.Add(
                    drive.Id,
                    node.Name,
                    drive.Path ?? "-",
                    drive.IsFull ? $"{drive.State}, full" : drive.State,
                    Bytes(drive.UsedBytes),
                    Bytes(drive.FreeBytes),
                    drive.Aside ?? "-",
                    HealingOf(drive),
                    drive.Healing == "idle" ? "-" : Seconds(drive.HealRemainingSeconds));
            }
        }

        output.WriteLine();
        drives.Write(output);
        foreach (DriveStatus drive in status.Nodes.SelectMany(node => node.Drives).Where(drive => drive.Problem is not null))
        {
            output.WriteLine();
            output.WriteLine(drive.Problem);
        }

        foreach (DriveStatus drive in status.Nodes.SelectMany(node => node.Drives).Where(drive => drive.HealWaitsFor is not null))
        {
            output.WriteLine();
            output.WriteLine($"Drive {drive.Id} is waiting {Seconds(drive.HealRemainingSeconds)} for {drive.HealWaitsFor}");
        }

        foreach (DriveStatus drive in status.Nodes.SelectMany(node => node.Drives).Where(drive => drive.Unhealed is not null))
        {
            output.WriteLine();
            output.WriteLine($"Drive {drive.Id} lacks {drive.HealFailures} items that cannot be rebuilt now, such as {drive.Unhealed}.");
            output.WriteLine("Bring the drives that hold the other shards of these items back online. "
                + "If those drives are permanently lost, delete the objects.");
        }

        if (status.QueuedRepairs > 0)
        {
            output.WriteLine();
            output.WriteLine($"{status.QueuedRepairs} damaged shards are queued for repair");
        }
    }

    private static string HealingOf(DriveStatus drive) =>
        drive.Healing == "idle" ? "-"
        : drive.HealWaitsFor is not null ? "waiting"
        : string.Create(CultureInfo.InvariantCulture, $"{drive.Healing} {drive.HealProgress:P0}");

    private static string Bytes(long? bytes) => bytes is { } value ? ByteSize.Format(value) : "-";

    private static string StateOf(NodeStatus node) =>
        node.IsSuspect ? $"{node.State}, silent" : node.IsUnreachable ? $"{node.State}, unreachable from this node" : node.State;

    private static string Seconds(double? seconds) =>
        seconds is { } value ? string.Create(CultureInfo.InvariantCulture, $"{(Math.Abs(value) < 0.05 ? 0 : value):F1} s") : "-";
}

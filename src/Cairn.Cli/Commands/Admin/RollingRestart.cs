using Cairn.Cli.Output;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin;

/// <summary>Restarts all nodes, one at a time, each when the store could do without it.</summary>
/// <remarks>
/// Invariant: at most one node is away, and only while the safety model allows it: what the last one missed
/// has been brought to it before the next one goes. Failure: it stops at the first node that does not come back. Nodes whose
/// drives have left the store are passed over: they would wait to be taken in again.
/// </remarks>
internal sealed class RollingRestart(NodeAccess nodes, NodeRestart restart, TextWriter output, TextWriter errors)
{
    private const string Name = "cairn admin restart";

    private readonly HashSet<string> _warned = [];
    private string _obstacle = "No node responded.";

    public static IReadOnlyList<string> GetWarnings(RestartReport? report) => report is { IsVerified: true }
        ? report.Warnings ?? []
        : ["A node runs an older release, so hanging drives and broken links may go unnoticed."];

    public async Task<int> RunAsync(ClusterStatus status, CancellationToken cancellationToken)
    {
        foreach (NodeStatus left in status.Nodes.Where(node => !HasDrives(node)))
        {
            output.WriteLine($"Skipping {left.Name}, which no longer has drives in the store");
        }

        if (status.Nodes is [{ Address: null }])
        {
            errors.WriteLine($"{Name}: a single node cannot restart without interrupting its clients. Nothing was restarted. "
                + "Omit --rolling if a supervisor runs the node, or else stop it and start it again.");
            return ExitCodes.Findings;
        }

        string[] unfit =
        [
            .. status.Nodes.Where(node => HasDrives(node) && !IsFit(node))
                .Select(node => $"{node.Name} is {(node.State == "active" ? "not responding" : node.State)}"),
        ];
        if (unfit.Length > 0)
        {
            errors.WriteLine($"{Name}: {string.Join(", ", unfit)}. Nothing was restarted; bring all nodes online first.");
            return ExitCodes.Findings;
        }

        (string Name, Uri Endpoint)[] all =
        [
            .. status.Nodes.Where(HasDrives)
                .OrderBy(node => node.Name == restart.Host?.Name)
                .Select(node => (node.Name, new Uri(node.Address!))),
        ];
        for (int turn = 0; turn < all.Length; turn++)
        {
            if (!await WaitForTurnAsync(all, cancellationToken))
            {
                errors.WriteLine(
                    $"{Name}: timed out; {Rest(all, turn)}. {SafeText.Of(_obstacle)} See cairn admin verdict.");
                return ExitCodes.Findings;
            }

            if (await restart.RunAsync(all[turn].Name, all[turn].Endpoint, cancellationToken) is { } problem)
            {
                errors.WriteLine($"{Name}: {problem} The rolling restart has stopped: {Rest(all, turn + 1)}.");
                return ExitCodes.Failure;
            }

            if (restart.EndsWith(all[turn].Name))
            {
                return ExitCodes.Success;
            }

            output.WriteLine($"{all[turn].Name} is back ({turn + 1} of {all.Length})");
        }

        output.WriteLine(
            await WaitForTurnAsync(all, cancellationToken) ? "All nodes were restarted and are healthy" : "All nodes were restarted");
        return ExitCodes.Success;
    }

    private static bool HasDrives(NodeStatus node) => node.Drives.Count > 0;

    private static bool IsFit(NodeStatus node) =>
        node is { State: "active", IsSuspect: false, Address: not null };

    private Task<bool> WaitForTurnAsync((string Name, Uri Endpoint)[] all, CancellationToken cancellationToken) =>
        restart.TryWaitAsync(limit => IsTurnAsync(all, limit), cancellationToken);

    private async Task<bool> IsTurnAsync((string Name, Uri Endpoint)[] all, CancellationToken cancellationToken)
    {
        // The first node is upgraded first, so it is the most likely to have the safety model.
        _obstacle = $"{all[0].Name} did not respond.";
        RestartReport? report = await nodes.At(all[0].Endpoint).FindVerifiedRestartTurnAsync(cancellationToken);
        foreach (string warning in GetWarnings(report).Where(_warned.Add))
        {
            errors.WriteLine($"Warning: {SafeText.Of(warning)}");
        }

        if (report is not null)
        {
            _obstacle = string.Join(' ', report.WaitsFor);
            return report.WaitsFor.Count == 0;
        }

        foreach ((string name, Uri endpoint) in all)
        {
            _obstacle = $"{name} did not report that all drives are online and healed.";
            ClusterStatus status = await nodes.At(endpoint).GetClusterAsync(cancellationToken);
            if (!status.IsWhole || !status.Nodes.Where(HasDrives).All(IsFit))
            {
                return false;
            }
        }

        return true;
    }

    private static string Rest((string Name, Uri Endpoint)[] all, int from) => from >= all.Length
        ? "all other nodes were already restarted"
        : $"did not restart {string.Join(", ", all.Skip(from).Select(node => node.Name))}";
}

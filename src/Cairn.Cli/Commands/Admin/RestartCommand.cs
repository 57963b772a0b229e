using System.CommandLine;
using Cairn.Cli.Output;
using Cairn.Client.Admin;

namespace Cairn.Cli.Commands.Admin;

/// <summary><c>cairn admin restart</c>: has one node, or all of them in turn, end and be started again.</summary>
internal static class RestartCommand
{
    public static Command Build()
    {
        var command = new CommandWithExamples(
            "restart",
            "Shuts nodes down gracefully, one at a time, so that their supervisors restart them.",
            [
                new("Restart all nodes, one at a time", "cairn admin restart --rolling --endpoint http://node1:9000"),
                new(
                    "Upgrade, and roll back a node that does not start",
                    "cairn admin restart --rolling --before 'ssh $CAIRN_HOST install-new' --on-failure 'ssh $CAIRN_HOST install-old'"),
                new("Restart only the node at the endpoint", "cairn admin restart --endpoint http://node1:9000"),
            ])
        {
            Notes = """
                A node first reports that it is not ready and notifies the other nodes. Load balancers stop sending it requests, and
                requests in flight finish. The process exits with code 75, and its supervisor (systemd, compose, cairn dev) must
                start it again. The next node restarts once this one is ready and nothing is left to heal on any node. If a node
                does not come back, the command reports it and stops without restarting any other node.

                In the container of a node, the command restarts that node last, and cannot wait for it.

                --before and --on-failure are shell commands. CAIRN_NODE and CAIRN_HOST identify the node that they are run for.
                """,
        };
        var rolling = new Option<bool>("--rolling") { Description = "Restart all nodes, one at a time." };
        var check = new Option<bool>("--check") { Description = "Only show what a rolling restart would wait for." };
        var patience = new Option<int>("--patience")
        {
            HelpName = "seconds",
            Description = "How long to wait for each node to come back and be fully healed.",
            DefaultValueFactory = _ => 300,
        };
        Option<string?> before = Text("--before", "A command to run before each node restarts, to install a new release on it.");
        Option<string?> onFailure =
            Text("--on-failure", "A command to run if a node does not come back, to roll it back to the old release.");
        foreach (Option option in (Option[])[rolling, check, patience, before, onFailure])
        {
            command.Add(option);
        }

        AdminAction.Set(command, "admin restart", async (parsed, target, cancellationToken) =>
        {
            using var nodes = new NodeAccess(target);
            if (parsed.GetValue(check))
            {
                return await CheckAsync(nodes.Any, cancellationToken);
            }

            ClusterStatus status = await nodes.Any.GetClusterAsync(cancellationToken);
            var restart = new NodeRestart(
                nodes, TimeSpan.FromSeconds(parsed.GetValue(patience)), Console.Out, TimeProvider.System)
            {
                Before = parsed.GetValue(before),
                OnFailure = parsed.GetValue(onFailure),
                Host = await HostingNode.FindAsync(status, target.Endpoint, cancellationToken),
            };
            return parsed.GetValue(rolling)
                ? await new RollingRestart(nodes, restart, Console.Out, Console.Error).RunAsync(status, cancellationToken)
                : await restart.RunAsync(status.AnsweredBy, target.Endpoint, cancellationToken) is { } problem
                    ? await FailAsync(problem)
                    : ExitCodes.Success;
        });
        return command;
    }

    private static async Task<int> CheckAsync(AdminClient client, CancellationToken cancellationToken)
    {
        RestartReport report = await client.GetRestartTurnAsync(cancellationToken);
        Console.WriteLine(report.WaitsFor.Count == 0 ? "The next node can be restarted." : SafeText.Of(string.Join(' ', report.WaitsFor)));
        foreach (string warning in RollingRestart.GetWarnings(report))
        {
            Console.Error.WriteLine($"Warning: {SafeText.Of(warning)}");
        }

        return report.WaitsFor.Count == 0 ? ExitCodes.Success : ExitCodes.Findings;
    }

    private static async Task<int> FailAsync(string problem)
    {
        await Console.Error.WriteLineAsync($"cairn admin restart: {problem}");
        return ExitCodes.Failure;
    }

    private static Option<string?> Text(string name, string description) =>
        new(name) { HelpName = "command", Description = description };
}

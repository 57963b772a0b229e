using System.CommandLine;
using System.Runtime.InteropServices;
using Cairn.Cli.Dev;

namespace Cairn.Cli.Commands;

/// <summary><c>cairn dev</c>: a cluster on this machine, to try things out.</summary>
internal static class DevCommand
{
    private const int MaxNodes = 16;
    private const int MaxDrives = 16;

    public static Command Build()
    {
        var command = new CommandWithExamples(
            "dev",
            "Runs a trial cluster on this machine, with a separate process for each node.",
            [
                new("Four nodes with four drives each; the data survives the loss of any two nodes", "cairn dev --nodes 4 --drives 4"),
                new("Use another directory and port", "cairn dev --folder /tmp/cluster --port 9100"),
            ])
        {
            Notes = """
                One directory holds the drives, the logs, the credential and the cluster secret, which are created at the first
                start. A node that exits is restarted, as it would be by a service manager. Ctrl+C stops all nodes.
                """,
        };
        Option<int> nodes = Number("--nodes", "The number of nodes.", 4);
        Option<int> drives = Number("--drives", "The number of drives per node.", 4);
        Option<int> port = Number("--port", "The S3 port of the first node. Each further node's port is 10 higher.", 9000);
        var folder = new Option<string>("--folder")
        {
            HelpName = "directory",
            Description = "The directory for all of the cluster's files.",
            DefaultValueFactory = _ => "cairn-dev",
        };
        var program = new Option<string?>("--program")
        {
            HelpName = "file",
            Description = "The binary that the nodes run, for testing an upgrade (default: this binary).",
        };
        foreach (Option option in (Option[])[nodes, drives, port, folder, program])
        {
            command.Add(option);
        }

        command.SetAction((parsed, _) => RunAsync(new DevPlan
        {
            Nodes = parsed.GetValue(nodes),
            DrivesPerNode = parsed.GetValue(drives),
            FirstPort = parsed.GetValue(port),
            Folder = Path.GetFullPath(parsed.GetValue(folder)!),
            Program = Path.GetFullPath(parsed.GetValue(program) ?? Environment.ProcessPath!),
        }));
        return command;
    }

    private static Option<int> Number(string name, string description, int preset) => new(name)
    {
        HelpName = "number",
        Description = description,
        DefaultValueFactory = _ => preset,
    };

    private static async Task<int> RunAsync(DevPlan plan)
    {
        if (plan.Nodes is < 1 or > MaxNodes || plan.DrivesPerNode is < 1 or > MaxDrives || !plan.HasPorts)
        {
            await Console.Error.WriteLineAsync(
                $"cairn dev: expected 1 to {MaxNodes} nodes, 1 to {MaxDrives} drives, and a --port that leaves 10 ports per node");
            return ExitCodes.Usage;
        }

        if (Enumerable.Range(1, plan.Nodes).Select(plan.PortOf).FirstOrDefault(port => !DevPlan.IsFree(port)) is > 0 and int taken)
        {
            await Console.Error.WriteLineAsync(
                $"cairn dev: port {taken} is not available. Stop the node or program that uses it, or choose other ports with --port.");
            return ExitCodes.Unavailable;
        }

        using var stop = new CancellationTokenSource();
        using PosixSignalRegistration onInterrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using PosixSignalRegistration onTerminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        return await new DevCluster(plan, Console.Out).RunAsync(stop.Token);

        // The nodes are given the time they take; who cannot wait kills them.
        void Stop(PosixSignalContext context)
        {
            context.Cancel = true;
            stop.Cancel();
        }
    }
}

using System.CommandLine;
using System.Text.Json;
using Cairn.Cli;
using Cairn.Cli.Input;
using Cairn.Cluster.Security;
using Cairn.Cluster.Sockets;
using Cairn.Cluster.Topology;
using Cairn.Cluster.Transport;
using Cairn.Http.Hosting;
using Cairn.Objects.Formation;
using Cairn.Primitives.Scheduling;
using Cairn.Server.Composition;
using Cairn.Server.Inspection;
using Cairn.Server.Options;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cairn.Server.Commands;

/// <summary><c>cairn cluster reform</c>: asks a running node to give the voters a majority again.</summary>
internal static class ClusterCommand
{
    private const string Name = $"cairn {ClusterReform.Command}";

    // This allows for several attempts to connect.
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);

    private static readonly Setting[] Settings =
    [
        ServerSettings.ClusterSecret, ServerSettings.ClusterCertificates, ServerSettings.ClusterAddress,
        ServerSettings.MovedHosts,
    ];

    public static Command Build()
    {
        var reform = new CommandWithExamples(
            "reform",
            "Re-forms a cluster from the surviving nodes after half of its voters or more have lost their drives.",
            [
                new("Show what is certain and what may be lost, then ask", $"{Name} --node node1:9000"),
                new("Re-form the cluster without asking", $"{Name} --node node1:9000 --yes"),
            ])
        {
            Notes = """
                First start the survivors, and start the lost nodes under their old names with empty drives. A node that
                merely does not respond is never given up. The command connects to the cluster port, so it needs the
                CAIRN_CLUSTER_SECRET or the certificates of the nodes. It is safe to repeat. The exit code is 0 if the
                voters have a majority, 4 if the plan was only shown, 3 if the node is unreachable, and 1 if it refuses.
                """,
        };
        var node = new Option<string>("--node")
        {
            Required = true,
            HelpName = "host:port",
            Description = "Any running node, as the drive URLs name it. It may still be waiting for a majority.",
        };
        var yes = new Option<bool>("--yes") { Description = "Do not ask. Without it, a script only gets the plan." };
        var json = new Option<bool>("--json") { Description = "Write the result as JSON." };
        reform.Add(node);
        reform.Add(yes);
        reform.Add(json);
        SettingFlags flags = new(reform, Settings);
        reform.SetAction(async (parsed, stop) =>
        {
            var options = ServerOptions.ReadOnly(Settings, flags.Bind(parsed), ServerCommand.Variables.GetValueOrDefault);
            NodeLink link;
            try
            {
                link = CreateLink(parsed.GetValue(node)!, options);
            }
            catch (Exception unusable) when (unusable is ArgumentException or CertificateException)
            {
                Console.Error.WriteLine($"{Name}: {unusable.Message}");
                return ExitCodes.Usage;
            }

            await using (link)
            {
                return await RunAsync(link, parsed.GetValue(yes), parsed.GetValue(json), stop);
            }
        });
        return new Command("cluster", "Recovers a cluster that has lost the majority of its voters.") { reform };
    }

    /// <exception cref="ArgumentException">A setting is missing or invalid.</exception>
    private static NodeLink CreateLink(string name, ServerOptions options)
    {
        string? certificates = options[ServerSettings.ClusterCertificates];
        string? secret = options[ServerSettings.ClusterSecret]
            ?? (certificates is null ? MinioMode.FindDerivedSecret(ServerCommand.Variables.GetValueOrDefault) : null);
        if (secret is null && certificates is null)
        {
            throw new ArgumentException(options.Unreadable is [string problem, ..]
                ? problem
                : $"Set {ServerSettings.ClusterSecret.Key} or {ServerSettings.ClusterCertificates.Key} as on the nodes.");
        }

        int? port = null;
        if (options[ServerSettings.ClusterAddress] is { } text)
        {
            if (!ListenAddress.TryParse(text, out ListenAddress address))
            {
                throw new ArgumentException($"{ServerSettings.ClusterAddress.Key}: '{text}' is not a valid address.");
            }

            port = address.Port;
        }

        MovedHosts moved = MovedHosts.TryParse(options[ServerSettings.MovedHosts] ?? "")
            ?? throw new ArgumentException($"{ServerSettings.MovedHosts.Key} needs {ServerSettings.MovedHosts.Accepted}.");
        _ = ClusterTopology.Parse([$"http://{name}/drive"], new() { ClusterPort = port }, out ClusterTopology? topology);
        if (name.Contains('/', StringComparison.Ordinal) || topology is not { Nodes: [TopologyNode node] })
        {
            throw new ArgumentException($"--node: '{name}' is not the name of a node, such as node1:9000.");
        }

        TransportParts parts = ClusterPortOpening.CreateParts(node, NullLogger.Instance);
        ClusterSecurity security = ClusterSecurity.From(secret, certificates, parts.Time, NullLogger.Instance);
        return new NodeLink(
            topology.AddressOf(node.Name),
            new TcpTransport(security, new TcpOptions { MovedHosts = moved }),
            parts with { Identity = parts.Identity with { Name = Name } });
    }

    private static async Task<int> RunAsync(NodeLink link, bool isYes, bool isJson, CancellationToken stop)
    {
        link.Start();
        if (!await link.WaitConnectedAsync(stop).AsTask().EndsWithinAsync(ConnectTimeout, TimeProvider.System))
        {
            Console.Error.WriteLine($"{Name}: Cannot connect to the cluster port {link.Address}: {link.Problem}");
            return ExitCodes.Unavailable;
        }

        ReformClient client = new(link);
        ReformPlan plan = await client.PlanAsync(stop);
        ReformText.Write(plan, isJson ? TextWriter.Null : Console.Out);
        bool asks = Confirmation.IsTerminal && !isJson;
        if (plan.Outcome == ReformOutcome.Ready && (isYes || (asks && Confirmation.Ask(plan.Message))))
        {
            plan = await client.ApplyAsync(plan, stop);
        }

        if (isJson)
        {
            Console.WriteLine(JsonSerializer.Serialize(plan, InspectionJson.Default.ReformPlan));
        }
        else if (plan.Outcome != ReformOutcome.Ready)
        {
            Console.WriteLine(plan.Message);
        }
        else if (!asks)
        {
            Console.WriteLine("Nothing was changed. To re-form the cluster, run the command again with --yes.");
        }

        return plan.Outcome switch
        {
            ReformOutcome.Done or ReformOutcome.NotNeeded => ExitCodes.Success,
            ReformOutcome.Ready => ExitCodes.Findings,
            _ => ExitCodes.Failure,
        };
    }
}

using System.Diagnostics;
using System.Net;
using System.Net.NetworkInformation;
using Cairn.Benchmarks.Http;
using Cairn.Benchmarks.Minio;

namespace Cairn.Benchmarks.Network;

/// <summary>Four network namespaces for nodes, each with one link to the benchmark's namespace, which routes between them.</summary>
/// <remarks>
/// The clients run in the benchmark's namespace, so they share a node's link with its peers, but their packets are never delayed.
/// Ownership: the namespaces end with this object, or with the process.
/// </remarks>
internal sealed class NodeNetwork : IDisposable
{
    public const int LinkMegabits = 100;

    // RFC 2544 reserves these addresses for benchmarks.
    private const string Subnet = "198.18.0";
    private const string Router = "198.18.1.1";

    // The packets that arrive from nodes consult this routing table first.
    private const int DetourTable = 100;

    private readonly List<Process> _namespaces = [];
    private readonly DelayDevice _delay;

    /// <exception cref="InvalidOperationException">The benchmark does not have a network namespace of its own.</exception>
    public NodeNetwork(TimeSpan roundTrip)
    {
        if (NetworkInterface.GetAllNetworkInterfaces().Any(IsConnected))
        {
            throw new InvalidOperationException("This benchmark changes routes, so it needs its own network. Run ./bench.sh network.");
        }

        Run([], "sysctl -q net.ipv4.ip_forward=1 net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.default.rp_filter=0");
        Run([], "ip link set lo up", $"ip address add {Router}/32 dev lo");
        _delay = new DelayDevice(roundTrip / 2);
        Run([], $"ip link set {_delay.Name} up mtu 9000 txqueuelen 32000");
        Places = [.. Enumerable.Range(1, StoreShape.FourNodes.Nodes).Select(AddNode)];
    }

    public IReadOnlyList<NodePlace> Places { get; }

    /// <summary>Turns the delay between the nodes on or off.</summary>
    public void SetDelay(bool isOn) =>
        Run([], isOn ? $"ip route add {Subnet}.0/24 dev {_delay.Name} table {DetourTable}" : $"ip route flush table {DetourTable}");

    /// <summary>Limits each direction of each link, with a queue of 20 ms, or removes the limits.</summary>
    public void SetLimit(bool isOn)
    {
        foreach ((int index, NodePlace place) in Places.Index())
        {
            Run([], Command($"node{index + 1}"));
            Run(place.Launcher, Command("uplink"));
        }

        string Command(string device) => isOn
            ? $"tc qdisc add dev {device} root tbf rate {LinkMegabits}mbit latency 20ms burst 32kb"
            : $"tc qdisc del dev {device} root";
    }

    /// <summary>Chooses how later connections between the nodes begin.</summary>
    /// <param name="isLarge">With large windows, TCP adds no round trips of its own. Otherwise, the defaults of Linux apply.</param>
    public void SetWindows(bool isLarge)
    {
        const string Large = "4096 16777216 33554432";
        int segments = isLarge ? 2_000 : 10;
        foreach (NodePlace place in Places)
        {
            Run(place.Launcher, $"ip route replace {Subnet}.0/24 via {Router} congctl cubic initcwnd {segments} initrwnd {segments}");
            string[] command =
            [
                .. place.Launcher, "sysctl", "net.ipv4.tcp_no_metrics_save=1", $"net.ipv4.tcp_slow_start_after_idle={(isLarge ? 0 : 1)}",
                $"net.ipv4.tcp_rmem={(isLarge ? Large : "4096 131072 6291456")}",
                $"net.ipv4.tcp_wmem={(isLarge ? Large : "4096 16384 4194304")}",
            ];
            SystemCommand.Run(command[0], command[1..]);
        }
    }

    public void Dispose()
    {
        _delay.Dispose();
        foreach (Process holder in _namespaces)
        {
            holder.Kill();
            holder.WaitForExit();
            ChildProcesses.Release(holder);
        }
    }

    private static bool IsConnected(NetworkInterface device) =>
        device.Name != "lo" && device.GetIPProperties().UnicastAddresses.Count > 0;

    private static void Run(IReadOnlyList<string> launcher, params string[] commands)
    {
        foreach (string command in commands)
        {
            string[] words = [.. launcher, .. command.Split(' ')];
            SystemCommand.Run(words[0], words[1..]);
        }
    }

    private NodePlace AddNode(int number)
    {
        // This process keeps the namespace alive. It repeats a line only once it runs in there.
        ProcessStartInfo start = new("unshare", ["--net", "cat"]) { RedirectStandardInput = true, RedirectStandardOutput = true };
        Process holder = ChildProcesses.Start(start);
        _namespaces.Add(holder);
        holder.StandardInput.WriteLine();
        _ = holder.StandardOutput.ReadLine() ?? throw new InvalidOperationException("A network namespace cannot be created.");

        NodePlace place = new(IPAddress.Parse($"{Subnet}.{number}"), ["nsenter", $"--net=/proc/{holder.Id}/ns/net"]);
        string link = $"node{number}";
        Run(
            [],
            $"ip link add name {link} mtu 9000 up type veth peer name uplink mtu 9000 netns {holder.Id}",
            $"ip route add {place.Host} dev {link} src {Router} congctl cubic",
            $"ip rule add iif {link} table {DetourTable}");
        Run(
            place.Launcher,
            "ip link set lo up",
            "ip link set uplink up",
            $"ip address add {place.Host}/32 dev uplink",
            $"ip route add {Router} dev uplink congctl cubic");
        return place;
    }
}

using System.Diagnostics;
using System.Globalization;
using System.Net.NetworkInformation;
using Cairn.Benchmarks.Http;
using Cairn.Client.S3;
using Cairn.Cluster.Topology;

namespace Cairn.Benchmarks.Idle;

/// <summary>Measures what an idle cluster with four drives per node costs, and how soon it notices a dead node.</summary>
/// <remarks>The network figure counts all traffic on the loopback interface, so other programs must not use that interface.</remarks>
internal static class IdleArea
{
    private const int MaxNodes = 100;
    private const int MaxSeconds = 7 * 86_400;

    // The ports lie below the range that the kernel assigns to outgoing connections, of which a large cluster has hundreds.
    private const int FirstPort = 21_000;

    /// <summary>After a freeze, the nodes probe more slowly for a few seconds.</summary>
    private static readonly TimeSpan RecoveryTime = TimeSpan.FromSeconds(10);

    public static int Run(string[] arguments)
    {
        // The runtime keeps compiling for some minutes after a start. The measurement is longer than the save period of metrics.
        Dictionary<string, int> options = new() { ["--nodes"] = 4, ["--seconds"] = 360, ["--warm-up"] = 180 };
        foreach (string[] pair in arguments.Chunk(2))
        {
            if (pair is not [string name, string text] || !options.ContainsKey(name)
                || !int.TryParse(text, CultureInfo.InvariantCulture, out int value)
                || value < 1 || value > (name == "--nodes" ? MaxNodes : MaxSeconds))
            {
                Console.Error.WriteLine($"\"{string.Join(' ', pair)}\" is not valid. The options are --nodes (1 to {MaxNodes}), "
                    + $"and --seconds and --warm-up (1 to {MaxSeconds} seconds).");
                return 2;
            }

            options[name] = value;
        }

        using ChildProcesses children = new();
        try
        {
            RunAsync(options["--nodes"], options["--warm-up"], options["--seconds"]).GetAwaiter().GetResult();
            return 0;
        }
        catch (Exception failure) when (failure is InvalidOperationException || ChildProcesses.IsInterrupted)
        {
            Console.Error.WriteLine(ChildProcesses.IsInterrupted ? "The benchmark was interrupted." : failure.Message);
            return 1;
        }
    }

    private static async Task RunAsync(int count, int warmUpSeconds, int seconds)
    {
        string folder = ServerProcess.PickFolder(new HttpSettings(), isInMemory: false);
        int[] ports = [.. Enumerable.Range(0, count).Select(node => FirstPort + (10 * node))];
        DirectoryInfo[] folders = [.. ports.Select(port => Directory.CreateDirectory($"{folder}/{port}"))];
        string[] drives = [.. ports.Select(port => (count == 1 ? "" : $"http://127.0.0.1:{port}") + $"{folder}/{port}/drive{{1...4}}")];
        List<WatchedNode> nodes = [];
        try
        {
            long began = Stopwatch.GetTimestamp();
            nodes.AddRange(ports.Select(port => new WatchedNode(port, drives)));

            // A node that is ahead of the others prints "Ready, waiting for drives: ... after".
            await Task.WhenAll(nodes.Select(node => node.WaitForLineAsync(began, "Ready", " after ")));
            await FillAsync(nodes[0]);
            Console.WriteLine($"Waiting for {warmUpSeconds} s, and then measuring for {seconds} s.");
            await nodes[0].RunForAsync(TimeSpan.FromSeconds(warmUpSeconds));
            await MeasureCostAsync(nodes, folders, seconds);
            if (count > 1)
            {
                Console.WriteLine($"All other nodes suspect a frozen node after {await MeasureDetectionAsync(nodes, "STOP"):F2} s.");
                await nodes[^1].SignalAsync("CONT");
                await nodes[0].RunForAsync(RecoveryTime);
                Console.WriteLine($"All other nodes suspect a killed node after {await MeasureDetectionAsync(nodes, "KILL"):F2} s.");
            }
        }
        finally
        {
            await Task.WhenAll(nodes.Select(node => node.DisposeAsync().AsTask()));
            Directory.Delete(folder, recursive: true);
        }
    }

    private static async Task FillAsync(WatchedNode node)
    {
        using S3Client client = new(new S3ClientOptions
        {
            Endpoint = new Uri($"http://127.0.0.1:{node.Port}"),
            AccessKey = ServerProcess.AccessKey,
            SecretKey = ServerProcess.SecretKey,
            MaxAttempts = 8,
        });
        await client.CreateBucketAsync("idle", default);
        for (int size = 1; size <= 1 << 20; size *= 2)
        {
            await client.PutObjectAsync("idle", $"{size}", new byte[size], default);
        }
    }

    private static async Task MeasureCostAsync(List<WatchedNode> nodes, DirectoryInfo[] folders, int seconds)
    {
        var files = Array.ConvertAll(folders, ListFiles);
        var before = nodes.ConvertAll(node => node.ReadCounters());
        long sentBytes = ReadLoopbackBytes();
        await Task.WhenAll(nodes.Select(node => node.RunForAsync(TimeSpan.FromSeconds(seconds))));
        sentBytes = ReadLoopbackBytes() - sentBytes;
        var after = nodes.ConvertAll(node => node.ReadCounters());

        Console.WriteLine("node  changed files  bytes written  bytes read  % of a core  resident MiB");
        for (int i = 0; i < nodes.Count; i++)
        {
            files[i].SymmetricExceptWith(ListFiles(folders[i]));
            string[] changed = [.. files[i].Select(file => file.Path).Distinct()];
            Console.WriteLine($"{i + 1,4}{changed.Length,15}{after[i].WrittenBytes - before[i].WrittenBytes,15}"
                + $"{after[i].ReadBytes - before[i].ReadBytes,12}{(after[i].Cpu - before[i].Cpu).TotalSeconds * 100 / seconds,13:F2}"
                + $"{after[i].ResidentBytes >> 20,14}  {string.Join(' ', changed.Take(3))}");
        }

        Console.WriteLine($"A node sends {sentBytes / 1000.0 / seconds / nodes.Count:F1} kB/s on average, including TCP and IP headers.");
    }

    /// <returns>The seconds from the signal to the last node until all other nodes suspect it.</returns>
    private static async Task<double> MeasureDetectionAsync(List<WatchedNode> nodes, string signal)
    {
        string victim = $"Node 127.0.0.1:{nodes[^1].Port + TopologyLimits.ClusterPortOffset} ";
        long began = Stopwatch.GetTimestamp();
        await nodes[^1].SignalAsync(signal);
        return (await Task.WhenAll(nodes.SkipLast(1).Select(node => node.WaitForLineAsync(began, victim, "Suspected")))).Max().TotalSeconds;
    }

    // Folders are included, because only their times reveal a file that was created and deleted again.
    private static HashSet<(string Path, DateTime Modified)> ListFiles(DirectoryInfo folder) =>
    [
        .. folder.EnumerateFileSystemInfos("*", SearchOption.AllDirectories)
            .Select(file => (Path.GetRelativePath(folder.FullName, file.FullName), file.LastWriteTimeUtc)),
    ];

    private static long ReadLoopbackBytes() => NetworkInterface.GetAllNetworkInterfaces()
        .First(device => device.NetworkInterfaceType == NetworkInterfaceType.Loopback).GetIPStatistics().BytesSent;
}

using System.Diagnostics;
using System.Globalization;

namespace Cairn.Benchmarks.Http.Rows;

/// <summary>Counts what all nodes do for each MiB of a large PUT and GET. Counts vary far less than times.</summary>
/// <remarks>
/// Method: perf counts system calls and context switches, which needs root. A preloaded library counts the bytes that
/// the nodes copy outside the kernel, and their metrics give the bytes that they allocate.
/// </remarks>
internal sealed class CountsRow : IHttpRow
{
    private const int ObjectMiB = 64;
    private const int Objects = 4;

    private static readonly string[] Events = ["raw_syscalls:sys_enter", "context-switches"];
    private static readonly string[] Names = ["KiB copied", "KiB allocated", "system calls", "context switches"];

    public string Name => "counts";

    public string Description => "copies, allocations, system calls and context switches for 64MiB on --nodes nodes";

    public async Task<IReadOnlyList<HttpFigure>> MeasureAsync(HttpSettings settings)
    {
        string tools = Directory.CreateDirectory(ServerProcess.PickFolder(settings, isInMemory: false)).FullName;
        ServerProcess[] nodes = [];
        try
        {
            string source = Path.Combine(RepositoryRoot.Find(), "tests/Cairn.Benchmarks/Http/count-copies.c");
            await RunAsync("cc", "-shared", "-fPIC", "-O2", "-fno-builtin", "-o", $"{tools}/count.so", source);
            await File.WriteAllBytesAsync($"{tools}/copied", new byte[sizeof(long)]);
            nodes = await ServerProcess.StartClusterAsync(
                ServerProcess.PickFolder(settings, isInMemory: false),
                settings.Nodes,
                drivesPerNode: settings.Nodes == 1 ? 4 : 1,
                environment: new Dictionary<string, string>
                {
                    ["LD_PRELOAD"] = $"{tools}/count.so",
                    ["COUNT_COPIES_FILE"] = $"{tools}/copied",
                    ["CAIRN_METRICS_ACCESS"] = "public",
                });
            await RebuildRow.WaitAsync(nodes[0], isCopiedEnough: false);
            return [.. await CountAsync("put", nodes, tools, settings), .. await CountAsync("get", nodes, tools, settings)];
        }
        finally
        {
            foreach (ServerProcess node in nodes)
            {
                await node.DisposeAsync();
            }

            Directory.Delete(tools, recursive: true);
        }
    }

    private static async Task<double[]> CountOnceAsync(ServerProcess[] nodes, string tools, string load)
    {
        double copied = await ReadCopiedAsync(tools);
        double allocated = await ReadAllocatedAsync(nodes);
        string[] perf =
        [
            "perf", "stat", "-x,", "-o", $"{tools}/events", "-e", string.Join(',', Events),
            "-p", string.Join(',', nodes.Select(node => node.ProcessId)), "--",
        ];
        await LoadGenerator.RunAsync(nodes[0], load, launcher: perf);
        string[] lines = await File.ReadAllLinesAsync($"{tools}/events");
        double[] counts =
        [
            (await ReadCopiedAsync(tools) - copied) / 1024,
            (await ReadAllocatedAsync(nodes) - allocated) / 1024,
            .. Events.Select(name => Parse(lines.Single(line => line.Contains(name, StringComparison.Ordinal)).Split(',')[0])),
        ];
        return Array.ConvertAll(counts, count => count / (Objects * ObjectMiB));
    }

    private static async Task<long> ReadCopiedAsync(string tools) =>
        BitConverter.ToInt64(await File.ReadAllBytesAsync($"{tools}/copied"));

    private static async Task<double> ReadAllocatedAsync(ServerProcess[] nodes)
    {
        using HttpClient http = new();
        string[] pages = await Task.WhenAll(
            nodes.Select(node => http.GetStringAsync(new Uri($"{node.Endpoint}/cairn/metrics"))));
        return pages.Sum(page => Parse(page.Split('\n')
            .Single(line => line.StartsWith("cairn_allocated_bytes_total", StringComparison.Ordinal))
            .Split(' ')[^1]));
    }

    private static double Parse(string number) => double.Parse(number, CultureInfo.InvariantCulture);

    private static async Task RunAsync(string program, params string[] arguments)
    {
        using Process process = Process.Start(program, arguments);
        await process.WaitForExitAsync();
        if (process.ExitCode != 0)
        {
            throw new InvalidOperationException($"{program} ended with exit code {process.ExitCode}.");
        }
    }

    private async Task<IEnumerable<HttpFigure>> CountAsync(
        string operation, ServerProcess[] nodes, string tools, HttpSettings settings)
    {
        // The first run warms up the nodes, and the GETs read what it has written.
        List<double[]> runs = [];
        for (int run = 0; run <= settings.Runs; run++)
        {
            string keys = operation == "put" ? $"--prefix {run}/" : $"--prefix 0/ --objects {Objects} --reuse";
            string load = $"--op {operation} --size {ObjectMiB}MiB --clients {Objects} --operations {Objects}";
            runs.Add(await CountOnceAsync(nodes, tools, $"{load} --duration 10m --keep {keys}"));
        }

        return Names.Select((name, index) =>
        {
            Spread counts = Spread.Of(runs.Skip(1).Select(run => run[index]));
            return new HttpFigure(Name, operation, $"{name} for each MiB", counts, null, counts.Median, "none", true);
        });
    }
}

using System.Diagnostics;

namespace Cairn.Benchmarks.Http.Rows;

/// <summary>The fixed costs of a process: the start of an empty node, its memory, its first requests, and a client command.</summary>
/// <remarks>With --against, the two builds take turns, and the other build's results are shown as the limit.</remarks>
internal sealed class StartupRow : IHttpRow
{
    /// <summary>Long enough for the first step of each background job.</summary>
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(3);

    public string Name => "startup";

    public string Description => "first start, restart, idle memory, client commands and first requests of an empty node";

    public async Task<IReadOnlyList<HttpFigure>> MeasureAsync(HttpSettings settings)
    {
        List<Sample> ours = [];
        List<Sample> theirs = [];
        for (int run = 0; run < settings.Runs; run++)
        {
            await MeasureNodeAsync(ServerProcess.Cairn, settings, ours);
            await MeasureBareServerAsync(ours);
            if (settings.Against is { } other)
            {
                await MeasureNodeAsync(other, settings, theirs);
            }
        }

        ILookup<string, double> limits = theirs.ToLookup(sample => sample.What, sample => sample.Value);
        return [.. ours.GroupBy(sample => sample.What).Select(runs => Summarize([.. runs], [.. limits[runs.Key]]))];
    }

    private HttpFigure Summarize(Sample[] runs, double[] limits)
    {
        (string what, string unit, _, int? target) = runs[0];
        Spread measured = Spread.Of(runs.Select(sample => sample.Value));
        Spread? limit = limits.Length == 0 ? null : Spread.Of(limits);
        string bar = target is null ? "none" : $"under {target} {unit}";
        return new HttpFigure(Name, what, unit, measured, limit, measured.Median, bar, target is null || measured.Median < target);
    }

    private static async Task MeasureNodeAsync(string program, HttpSettings settings, List<Sample> samples)
    {
        string folder = Directory.CreateDirectory(ServerProcess.PickFolder(settings, isInMemory: false)).FullName;
        try
        {
            await using (ServerProcess first = await StartAsync())
            {
                samples.Add(new("first start", "ms", first.StartTime.TotalMilliseconds, Target: 1000));
                await first.StopAsync();
            }

            await using ServerProcess node = await StartAsync();
            samples.Add(new("restart", "ms", node.StartTime.TotalMilliseconds, Target: 300));
            samples.Add(new("CPU time of a restart", "ms", node.ReadProcessorTime().TotalMilliseconds));
            await Task.Delay(IdleTime);
            samples.Add(new("idle node", "MiB", node.ReadResidentMiB(), Target: 80));
            samples.Add(new("cairn --version", "ms", await TimeCommandAsync(program, "--version"), Target: 50));

            // The first call also pays for the node's first request.
            string[] list = ["ls", "--endpoint", node.Endpoint];
            await TimeCommandAsync(program, list);
            samples.Add(new("cairn ls", "ms", await TimeCommandAsync(program, list), Target: 50));

            TimeSpan before = node.ReadProcessorTime();
            LoadReport puts = await LoadGenerator.RunAsync(
                node, "--op put --size 4KiB --clients 64 --objects 10000 --duration 10m --warmup 0s --keep");
            TimeSpan each = (node.ReadProcessorTime() - before) / puts.Operations;
            samples.Add(new("CPU time of the first 10,000 PUTs", "us each", each.TotalMicroseconds));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }

        // A single node serves tables by default, but the other benchmarks turn them off.
        Task<ServerProcess> StartAsync() => ServerProcess.StartOnDrivesAsync(program, folder, "--tables", "on");
    }

    private static async Task MeasureBareServerAsync(List<Sample> samples)
    {
        await using ServerProcess bare = await ServerProcess.StartBareAsync(objectBytes: 1);
        samples.Add(new("start of a bare Kestrel", "ms", bare.StartTime.TotalMilliseconds));
        samples.Add(new("idle bare Kestrel", "MiB", bare.ReadResidentMiB()));
    }

    private static async Task<double> TimeCommandAsync(string program, params string[] arguments)
    {
        ProcessStartInfo start = new(program, arguments) { RedirectStandardOutput = true };
        start.Environment["CAIRN_ROOT_USER"] = ServerProcess.AccessKey;
        start.Environment["CAIRN_ROOT_PASSWORD"] = ServerProcess.SecretKey;
        long began = Stopwatch.GetTimestamp();
        using Process process = Process.Start(start)!;
        await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return process.ExitCode == 0
            ? Stopwatch.GetElapsedTime(began).TotalMilliseconds
            : throw new InvalidOperationException($"{program} {string.Join(' ', arguments)} exited with {process.ExitCode}.");
    }

    private sealed record Sample(string What, string Unit, double Value, int? Target = null);
}

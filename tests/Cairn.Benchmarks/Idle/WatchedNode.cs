using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Cairn.Benchmarks.Http;
using Cairn.Primitives.Scheduling;

namespace Cairn.Benchmarks.Idle;

/// <summary>A node that is observed only through its log and the kernel's counters, because any request would end its idleness.</summary>
internal sealed class WatchedNode : IAsyncDisposable
{
    // Sixteen nodes that start together on a small machine need more than a minute.
    private static readonly TimeSpan LogTimeout = TimeSpan.FromMinutes(5);

    private readonly ConcurrentQueue<(long Time, string Text)> _lines = new();
    private readonly Process _process;

    public WatchedNode(int port, IEnumerable<string> drives, Dictionary<string, string>? environment = null)
    {
        Port = port;
        ProcessStartInfo start = new(ServerProcess.Cairn, ["server", "--address", $"127.0.0.1:{port}", .. drives])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment =
            {
                ["CAIRN_CONSOLE_ADDRESS"] = "off",
                ["CAIRN_ROOT_USER"] = ServerProcess.AccessKey,
                ["CAIRN_ROOT_PASSWORD"] = ServerProcess.SecretKey,
                ["CAIRN_CLUSTER_SECRET"] = "a secret of benchmarks",
                ["MINIO_KMS_SECRET_KEY"] = "bench:" + Convert.ToBase64String(new byte[32]),
            },
        };
        foreach ((string name, string value) in environment ?? [])
        {
            start.Environment[name] = value;
        }

        _process = ChildProcesses.Start(start);
        _process.OutputDataReceived += OnLine;
        _process.ErrorDataReceived += OnLine;
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public int Port { get; }

    /// <summary>Reads the totals since the start. Bytes that came from the page cache do not count as read.</summary>
    public (TimeSpan Cpu, long WrittenBytes, long ReadBytes, long ResidentBytes) ReadCounters()
    {
        _process.Refresh();
        Dictionary<string, long> io = File.ReadLines($"/proc/{_process.Id}/io")
            .Select(line => line.Split(": "))
            .ToDictionary(pair => pair[0], pair => long.Parse(pair[1], CultureInfo.InvariantCulture));
        return (_process.TotalProcessorTime, io["write_bytes"], io["read_bytes"], _process.WorkingSet64);
    }

    /// <summary>Waits for a log line that contains all the words, and returns how long after the timestamp it came.</summary>
    public async Task<TimeSpan> WaitForLineAsync(long since, params string[] words)
    {
        while (!_process.HasExited && Stopwatch.GetElapsedTime(since) < LogTimeout)
        {
            foreach ((long time, string text) in _lines)
            {
                if (time >= since && words.All(word => text.Contains(word, StringComparison.Ordinal)))
                {
                    return Stopwatch.GetElapsedTime(since, time);
                }
            }

            await Task.Delay(100);
        }

        throw new InvalidOperationException(
            $"A node did not log \"{string.Join("...", words)}\":\n{string.Join('\n', _lines.TakeLast(10).Select(line => line.Text))}");
    }

    public async Task RunForAsync(TimeSpan duration)
    {
        await _process.WaitForExitAsync().EndsWithinAsync(duration, TimeProvider.System);
        if (_process.HasExited)
        {
            throw new InvalidOperationException("A node exited during the measurement.");
        }
    }

    public async Task SignalAsync(string name)
    {
        using Process kill = Process.Start("kill", [$"-{name}", $"{_process.Id}"]);
        await kill.WaitForExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        ChildProcesses.Release(_process);
    }

    private void OnLine(object sender, DataReceivedEventArgs line) => _lines.Enqueue((Stopwatch.GetTimestamp(), line.Data ?? ""));
}

using System.Collections.Concurrent;
using System.Diagnostics;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Tables;

/// <summary>One <c>cairn tables</c> process. It keeps its port and its cache folder over restarts.</summary>
internal sealed class TableNodeProcess : IAsyncDisposable
{
    private readonly ScratchFolder _scratch = new();
    private readonly ConcurrentQueue<string> _log = new();
    private readonly ForeignProgram _program;
    private Process? _process;

    public TableNodeProcess(ProcessNode store, bool hasBackups = true, int? metricsPort = null)
    {
        Client = new TableClient(FreePorts.Pick()) { HasBackups = hasBackups, MetricsPort = metricsPort };
        _program = new ForeignProgram(CairnExecutable.FilePath, _scratch.Location, new Dictionary<string, string>(Client.NodeEnvironment)
        {
            ["CAIRN_TABLES_STORE"] = store.Endpoint.GetLeftPart(UriPartial.Authority),
            ["CAIRN_TABLES_STORE_ACCESS_KEY"] = store.AccessKey,
            ["CAIRN_TABLES_STORE_SECRET_KEY"] = store.SecretKey,
            // Workers run at a low priority, so a crowded machine can starve a statement for longer than the default allows.
            ["CAIRN_TABLES_QUERY_SECONDS"] = "90",
            ["TMPDIR"] = _scratch.Location,
        });
    }

    public TableClient Client { get; }

    public async Task StartAsync(params string[] arguments)
    {
        _process?.Dispose();
        _process = _program.Start(["tables", .. arguments]);
        _process.OutputDataReceived += (_, line) => _log.Enqueue(line.Data ?? "");
        _process.ErrorDataReceived += (_, line) => _log.Enqueue(line.Data ?? "");
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
        await Eventually.HoldsAsync(async () => _process.HasExited || await Client.IsHealthyAsync());
        Assert.False(_process.HasExited, string.Join('\n', _log.TakeLast(30)));
    }

    /// <summary>SIGKILL for the node alone. The wait ends when its SQL workers have ended too, because they share its output.</summary>
    public Task KillAsync()
    {
        _process!.Kill();
        return _process.WaitForExitAsync().WaitAsync(TimeSpan.FromSeconds(90));
    }

    public bool HasLoaded(string library) => File.ReadLines($"/proc/{_process!.Id}/maps")
        .Any(line => Path.GetFileName(line).Contains(library, StringComparison.OrdinalIgnoreCase));

    /// <returns>Whether the node had a SQL worker to kill.</returns>
    public bool KillWorker()
    {
        try
        {
            using Process? worker = ProcessTree.ListChildren(_process!.Id).Select(Process.GetProcessById).FirstOrDefault();
            worker?.Kill();
            return worker is not null;
        }
        catch (ArgumentException)
        {
            // The worker has just ended.
            return false;
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is not null)
        {
            _process.Kill(entireProcessTree: true);
            await _process.WaitForExitAsync();
            _process.Dispose();
        }

        TestContext.Current.TestOutputHelper?.WriteLine(string.Join('\n', _log.TakeLast(30)));
        Client.Dispose();
        _scratch.Dispose();
    }
}

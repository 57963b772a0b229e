using System.Diagnostics;
using System.Net;
using System.Text;

namespace Cairn.SystemTests.Harness;

/// <summary>One real <c>cairn server</c> process on temporary drives.</summary>
/// <remarks>
/// <para>Purpose: start, kill, freeze, stop and start again what a user would run, and see its files and memory.</para>
/// <para>Invariants: the drive folders, the port and the credentials stay the same over restarts; nothing survives
/// disposal but the log, which is kept below artifacts/system-tests.</para>
/// <para>Concurrency: one test drives a node; the log is appended by the process's output threads under a lock.</para>
/// <para>Failure: a process that ends while it should become ready fails the test with its log.</para>
/// </remarks>
internal sealed class ProcessNode : IAsyncDisposable
{
    // Twelve nodes may start at once on two processors.
    private static readonly TimeSpan ReadyLimit = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(60);

    private readonly ProcessNodeOptions _options;
    private readonly ScratchFolder _scratch;
    private readonly StringBuilder _log = new();
    private readonly HttpClient _probe;
    private readonly int _consolePort = FreePorts.Pick();
    private Process? _process;

    private ProcessNode(ProcessNodeOptions options)
    {
        _options = options;
        _scratch = new ScratchFolder(options.ParentFolder);
        _probe = new HttpClient(CreateProbeHandler(options.Certificate)) { Timeout = TimeSpan.FromSeconds(5) };
        Port = options.Port ?? FreePorts.Pick();
        DriveFolders = [.. Enumerable.Range(1, options.DriveCount).Select(n => _scratch.CreateFolder($"drive{n}"))];
        DriveArguments = DriveFolders;
    }

    public string AccessKey { get; } = "cairn-system-test";

    public string SecretKey { get; } = "s3cr3t/with+signs=and-length";

    public int Port { get; }

    /// <summary>Where its web console is.</summary>
    public Uri ConsoleEndpoint => new UriBuilder(Endpoint.Scheme, "127.0.0.1", _consolePort).Uri;

    public Uri Endpoint => new($"{(_options.Certificate is null ? "http" : "https")}://{_options.Host}:{Port}");

    public IReadOnlyList<string> DriveFolders { get; }

    /// <summary>What <c>cairn server</c> is told of drives; of a node of a cluster, those of all nodes.</summary>
    public IReadOnlyList<string> DriveArguments { get; set; }

    /// <summary>Where the process is started. Holds the drives, and what the node remembers of them.</summary>
    public string HomeFolder => _scratch.Location;

    /// <summary>A folder beside the drives, for whatever a test wants to move away or keep.</summary>
    public string AsideFolder => _scratch.CreateFolder("aside");

    public int ProcessId => _process!.Id;

    public bool IsRunning => _process is { HasExited: false };

    public string Log
    {
        get
        {
            lock (_log)
            {
                return _log.ToString();
            }
        }
    }

    /// <summary>The last lines of the log, for messages that people read.</summary>
    public string LogTail => string.Join('\n', Log.Split('\n').TakeLast(30));

    public int CountInLog(string text) => Log.Split('\n').Count(line => line.Contains(text, StringComparison.Ordinal));

    /// <summary>From the start of the process to its first ready answer, of the last start.</summary>
    public TimeSpan StartDuration { get; private set; }

    /// <summary>A node that is started later.</summary>
    public static ProcessNode Prepare(ProcessNodeOptions options) => new(options);

    public static async Task<ProcessNode> StartNewAsync(ProcessNodeOptions? options = null)
    {
        var node = new ProcessNode(options ?? new ProcessNodeOptions());
        await node.StartAsync();
        return node;
    }

    public async Task StartAsync()
    {
        var clock = Stopwatch.StartNew();
        Launch();
        await WaitReadyAsync();
        StartDuration = clock.Elapsed;
    }

    /// <summary>SIGKILL: the process has no say in it.</summary>
    public async Task KillAsync()
    {
        ProcessSignals.Send(_process!, ProcessSignals.Kill);
        await _process!.WaitForExitAsync();
    }

    public void Freeze() => ProcessSignals.Send(_process!, ProcessSignals.Stop);

    public void Thaw() => ProcessSignals.Send(_process!, ProcessSignals.Continue);

    public void Terminate() => ProcessSignals.Send(_process!, ProcessSignals.Terminate);

    /// <returns>The exit code.</returns>
    public async Task<int> WaitForExitAsync()
    {
        using var limit = new CancellationTokenSource(StopLimit);
        await _process!.WaitForExitAsync(limit.Token);
        return _process.ExitCode;
    }

    /// <summary>SIGTERM, and waits for the end.</summary>
    /// <returns>The exit code.</returns>
    public async Task<int> StopAsync()
    {
        Terminate();
        return await WaitForExitAsync();
    }

    /// <summary>Resident memory in bytes, as the kernel accounts it.</summary>
    public long ReadResidentBytes() => ReadStatusBytes("VmRSS:");

    /// <summary>Resident memory without the pages of files, which the kernel maps ahead by its own rules and can reclaim.</summary>
    public long ReadOwnBytes() => ReadStatusBytes("RssAnon:") + ReadStatusBytes("RssShmem:");

    private long ReadStatusBytes(string name)
    {
        var line = File.ReadLines($"/proc/{_process!.Id}/status").Single(l => l.StartsWith(name, StringComparison.Ordinal));
        return long.Parse(line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)[1]) * 1024;
    }

    /// <summary>Number of descriptors the process holds: connections and files.</summary>
    public int CountDescriptors() => Directory.EnumerateFileSystemEntries($"/proc/{_process!.Id}/fd").Count();

    /// <summary>Whether threads of a name wait in the kernel for something that nothing but a device can end.</summary>
    public bool HasHangingThread(string name) => ProcessTree.ReadThreads(ProcessId, "stat")
        .Any(thread => thread.Contains($"({name}) D ", StringComparison.Ordinal));

    /// <summary>Paths of the programs and libraries that the process has in memory.</summary>
    public IReadOnlyCollection<string> ReadLoadedFiles() =>
        [.. File.ReadLines($"/proc/{_process!.Id}/maps").Select(line => line[(line.LastIndexOf(' ') + 1)..]).Distinct()];

    /// <summary>Runs <c>cairn inspect</c> on the drives; the node must be stopped.</summary>
    public Task<ProgramResult> InspectAsync(params string[] arguments) => RunOnDrivesAsync(["inspect", .. arguments]);

    /// <summary>Runs a command of <c>cairn</c> with the drives as its last arguments.</summary>
    public Task<ProgramResult> RunOnDrivesAsync(params string[] command) =>
        new ForeignProgram(CairnExecutable.FilePath, _scratch.Location, new Dictionary<string, string>())
            .RunAsync([.. command, .. DriveFolders]);

    public async ValueTask DisposeAsync()
    {
        if (IsRunning)
        {
            await KillAsync();
        }

        // A test disposes its nodes before the runner knows whether it has failed, so every log is kept.
        KeepLog(TestContext.Current.TestMethod?.MethodName ?? "node");
        _process?.Dispose();
        _process = null;
        _probe.Dispose();
        _scratch.Dispose();
    }

    /// <summary>Starts the process, and does not wait for it to be ready.</summary>
    public void Launch()
    {
        // ip and setpriv become the program that they are to run: the process stays the same.
        string[] wrapper =
        [
            .. _options.NetworkNamespace is { } place ? (string[])["ip", "netns", "exec", place] : [],
            .. _options.User is { } user ? (string[])["setpriv", $"--reuid={user}", $"--regid={user}", "--clear-groups"] : [],
        ];
        string[] command = [.. _options.Launcher, .. wrapper, .. _options.Command ?? [CairnExecutable.FilePath, .. Arguments()]];
        var start = new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = _scratch.Location,
        };

        // The node would warn of a variable that it does not know.
        start.Environment.Remove("CAIRN_EXECUTABLE");
        start.Environment["CAIRN_ROOT_USER"] = AccessKey;
        start.Environment["CAIRN_ROOT_PASSWORD"] = SecretKey;

        // Nodes of tests would fight over the ports of tables. Older builds ignore the variable, and would refuse a flag.
        start.Environment["CAIRN_TABLES"] = "off";
        if (_options.Command is not null)
        {
            start.Environment["CAIRN_ADDRESS"] = $"{_options.Host}:{Port}";
            start.Environment["CAIRN_CONSOLE_ADDRESS"] = $"127.0.0.1:{_consolePort}";
        }

        foreach (var (name, value) in _options.Environment)
        {
            start.Environment[name] = value;
        }

        _process?.Dispose();
        _process = Process.Start(start)!;
        _process.OutputDataReceived += (_, line) => Append(line.Data);
        _process.ErrorDataReceived += (_, line) => Append(line.Data);
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
        NodeAdmissionAttribute.CheckLaunch(this);
    }

    private IEnumerable<string> Arguments()
    {
        string[] fixedPart =
            ["server", "--address", $"{_options.Host}:{Port}", "--console-address", $"127.0.0.1:{_consolePort}"];
        string[] secure = _options.Certificate is { } certificate ? ["--certs-dir", certificate.FolderPath] : [];
        return [.. fixedPart, .. secure, .. _options.Arguments, .. DriveArguments];
    }

    private static SocketsHttpHandler CreateProbeHandler(TestCertificate? certificate)
    {
        var handler = new SocketsHttpHandler();
        if (certificate is not null)
        {
            handler.SslOptions.RemoteCertificateValidationCallback = (_, shown, _, _) => certificate.Matches(shown);
        }

        return handler;
    }

    private async Task WaitReadyAsync()
    {
        var clock = Stopwatch.StartNew();
        while (clock.Elapsed < ReadyLimit)
        {
            if (!IsRunning)
            {
                await _process!.WaitForExitAsync();
                Assert.Fail($"cairn ended with {_process.ExitCode} instead of becoming ready:\n{LogTail}");
            }

            if (await IsReadyAsync())
            {
                return;
            }

            // Another process has no event to await; the readiness address is its signal.
            await Task.Delay(TimeSpan.FromMilliseconds(20));
        }

        Assert.Fail($"cairn was not ready after {ReadyLimit}:\n{LogTail}");
    }

    /// <summary>What the readiness address answers now; false as well when nobody listens.</summary>
    public async Task<bool> IsReadyAsync()
    {
        try
        {
            using var answer = await _probe.GetAsync(new Uri(Endpoint, "/health/ready"));
            return answer.StatusCode == HttpStatusCode.OK;
        }
        catch (Exception failure) when (failure is HttpRequestException or TaskCanceledException)
        {
            return false;
        }
    }

    private void Append(string? line)
    {
        if (line is not null)
        {
            lock (_log)
            {
                _log.AppendLine(line);
            }
        }
    }

    /// <summary>Writes what the process printed to artifacts/system-tests.</summary>
    public void KeepLog(string name)
    {
        var folder = Directory.CreateDirectory(Path.Combine(RepositoryFolder.Artifacts, "system-tests")).FullName;
        File.WriteAllText(Path.Combine(folder, $"{name}-{Port}.log"), Log);
    }
}

using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;

namespace Cairn.Benchmarks.Http;

/// <summary>A server under measurement in a process of its own: the store, or the bare endpoint.</summary>
/// <remarks>Ownership: disposing ends the process and removes the drives it was given.</remarks>
internal sealed class ServerProcess : IAsyncDisposable
{
    // Garage accepts only keys of this form.
    public const string AccessKey = "GK0123456789abcdef01234567";
    public const string SecretKey = "0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";
    public const int ClusterNodes = 4;

    // A node that misses something may wait for it for ever.
    private static readonly TimeSpan StartLimit = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(60);

    private readonly Process _process;
    private readonly string? _folder;

    private ServerProcess(Process process, int port, string? folder, TimeSpan startTime)
    {
        _process = process;
        _folder = folder;
        Endpoint = $"http://127.0.0.1:{port}";
        StartTime = startTime;
    }

    public string Endpoint { get; private init; }

    public int ProcessId => _process.Id;

    /// <summary>What clients have to trust to reach it over HTTPS; null: it speaks HTTP.</summary>
    public string? CertificatePath { get; private init; }

    /// <summary>From the start of the process to its word that it is ready.</summary>
    public TimeSpan StartTime { get; }

    /// <summary>The path of the executable that is measured.</summary>
    public static string Cairn { get; } = Environment.GetEnvironmentVariable("CAIRN_EXECUTABLE")
        ?? Path.Combine(RepositoryRoot.Find(), "artifacts", "bin", "Cairn.Server", "release", "cairn");

    public static Task<ServerProcess> StartBareAsync(int objectBytes)
    {
        int port = FindPort();
        string[] arguments = ["http", "bare", Text(port), Text(objectBytes)];
        return StartAsync(Environment.ProcessPath!, arguments, port, folder: null);
    }

    /// <summary>Starts a node on four drives; those of an earlier node are used again when the folder exists.</summary>
    public static Task<ServerProcess> StartCairnAsync(string folder, string? program = null)
    {
        int port = FindPort();
        return StartAsync(program ?? Cairn, SingleNode(port, folder), port, folder);
    }

    /// <summary>Starts a node on four drives that speaks HTTPS.</summary>
    public static async Task<ServerProcess> StartSecureAsync(string folder)
    {
        int port = FindPort();
        var certificate = new TestCertificate(Directory.CreateDirectory(folder).FullName);
        ServerProcess node = await StartAsync(Cairn, [.. SingleNode(port, folder), "--certs-dir", folder], port, folder);
        return new ServerProcess(node._process, port, folder, node.StartTime)
        {
            Endpoint = $"https://127.0.0.1:{Text(port)}",
            CertificatePath = certificate.CertificatePath,
        };
    }

    /// <summary>Starts a node of any build on drive1 to drive4 of a folder, which somebody else removes.</summary>
    public static Task<ServerProcess> StartOnDrivesAsync(string program, string folder, params string[] flags)
    {
        int port = FindPort();
        return StartAsync(program, [.. SingleNode(port, folder), .. flags], port, folder: null);
    }

    /// <summary>Starts a node whose only drive is a folder, which somebody else removes.</summary>
    public static Task<ServerProcess> StartOnOneDriveAsync(string drive, string[] flags)
    {
        int port = FindPort();
        return StartAsync(Cairn, ["server", "--address", $"127.0.0.1:{Text(port)}", drive, .. flags], port, folder: null);
    }

    /// <summary>Starts nodes that form one store, optionally with further environment variables.</summary>
    /// <returns>The nodes; each is to be disposed.</returns>
    public static Task<ServerProcess[]> StartClusterAsync(
        string folder,
        int count = ClusterNodes,
        int drivesPerNode = 1,
        IReadOnlyDictionary<string, string>? environment = null)
    {
        int[] ports = [.. Enumerable.Range(0, count).Select(_ => FindPort())];
        string names = drivesPerNode == 1 ? "drive" : $"drive{{1...{Text(drivesPerNode)}}}";
        string[] drives = [.. ports.Select((port, node) => $"http://127.0.0.1:{Text(port)}{FolderOf(node)}/{names}")];
        return Task.WhenAll(ports.Select((port, node) => StartAsync(
            Cairn, ["server", "--address", $"127.0.0.1:{Text(port)}", .. drives], port, FolderOf(node), environment)));

        string FolderOf(int node) => $"{folder}-node{Text(node + 1)}";
    }

    /// <summary>Starts any S3 server without waiting for it. The caller removes its drives.</summary>
    public static ServerProcess Launch(ProcessStartInfo start, Uri endpoint, string? certificatePath, Action<string?> onOutput)
    {
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        Process process = ChildProcesses.Start(start);
        process.OutputDataReceived += (_, line) => onOutput(line.Data);
        process.ErrorDataReceived += (_, line) => onOutput(line.Data);
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return new ServerProcess(process, endpoint.Port, folder: null, TimeSpan.Zero)
        {
            Endpoint = endpoint.GetLeftPart(UriPartial.Authority),
            CertificatePath = certificatePath,
        };
    }

    /// <summary>A fresh place for drives: on the device to be measured, or in memory.</summary>
    public static string PickFolder(HttpSettings settings, bool isInMemory) =>
        PickFolder(isInMemory ? "/dev/shm" : settings.DriveRoot);

    public static string PickFolder(string parent) => Path.Combine(
        parent, $"cairn-bench-{Text(Environment.ProcessId)}-{Path.GetRandomFileName()}");

    /// <summary>The options for a client, which accepts the server's self-signed certificate.</summary>
    public S3ClientOptions ClientOptions => new()
    {
        Endpoint = new Uri(Endpoint),
        AccessKey = AccessKey,
        SecretKey = SecretKey,
        BypassesProxy = true,
        AcceptsAnyCertificate = CertificatePath is not null,
    };

    /// <summary>Resident memory in MiB: of the process, without the page cache.</summary>
    public double ReadResidentMiB() => ReadStatusMiB("VmRSS:");

    /// <summary>The highest resident memory in MiB since the start, or since <see cref="ResetPeak"/>.</summary>
    public double ReadPeakMiB() => ReadStatusMiB("VmHWM:");

    /// <summary>Lowers the peak to the present resident memory. See proc_pid_clear_refs(5).</summary>
    public void ResetPeak() => File.WriteAllText($"/proc/{Text(_process.Id)}/clear_refs", "5");

    /// <summary>Processor time the process has used.</summary>
    public TimeSpan ReadProcessorTime()
    {
        (TimeSpan user, TimeSpan system) = ReadProcessorTimes();
        return user + system;
    }

    /// <summary>Processor time the process has used, outside and inside the kernel.</summary>
    public (TimeSpan User, TimeSpan System) ReadProcessorTimes()
    {
        _process.Refresh();
        return (_process.UserProcessorTime, _process.PrivilegedProcessorTime);
    }

    /// <summary>The CPU time of the process and its children, including those that have exited. See proc_pid_stat(5).</summary>
    public TimeSpan ReadFamilyProcessorTime()
    {
        const int TickMs = 10;
        (string id, long ticks) = (Text(_process.Id), 0);
        foreach (string process in Directory.EnumerateDirectories("/proc").Where(path => char.IsAsciiDigit(path[^1])))
        {
            try
            {
                string[] fields = File.ReadAllText($"{process}/stat").Split(") ")[^1].Split(' ');
                if (Path.GetFileName(process) == id || fields[1] == id)
                {
                    ticks += fields[11..15].Sum(field => long.Parse(field, CultureInfo.InvariantCulture));
                }
            }
            catch (IOException)
            {
                // The process has exited since the listing, so its time has passed to its parent.
            }
        }

        return TimeSpan.FromMilliseconds(ticks * TickMs);
    }

    /// <summary>Sends a signal, by its name without SIG.</summary>
    public void Signal(string name)
    {
        using Process kill = Process.Start("kill", [$"-{name}", Text(_process.Id)]);
        kill.WaitForExit();
    }

    /// <summary>Stops it in order and keeps its drives.</summary>
    public async Task StopAsync()
    {
        if (_process.HasExited)
        {
            return;
        }

        Signal("TERM");
        using var limit = new CancellationTokenSource(StopLimit);
        await _process.WaitForExitAsync(limit.Token);
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
            await _process.WaitForExitAsync();
        }

        ChildProcesses.Release(_process);
        if (_folder is not null && Directory.Exists(_folder))
        {
            Directory.Delete(_folder, recursive: true);
        }
    }

    private double ReadStatusMiB(string field)
    {
        string line = File.ReadLines($"/proc/{Text(_process.Id)}/status")
            .First(l => l.StartsWith(field, StringComparison.Ordinal));
        return long.Parse(line.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)[1], CultureInfo.InvariantCulture)
            / 1024.0;
    }

    private static string[] SingleNode(int port, string folder) =>
        ["server", "--address", $"127.0.0.1:{Text(port)}", Path.Combine(folder, "drive{1...4}")];

    private static async Task<ServerProcess> StartAsync(
        string program, string[] arguments, int port, string? folder, IReadOnlyDictionary<string, string>? environment = null)
    {
        if (folder is not null)
        {
            Directory.CreateDirectory(folder);
        }

        var start = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        start.Environment["CAIRN_TABLES"] = "off";
        start.Environment["CAIRN_ROOT_USER"] = AccessKey;
        start.Environment["CAIRN_ROOT_PASSWORD"] = SecretKey;
        start.Environment["CAIRN_CLUSTER_SECRET"] = "a secret of benchmarks";
        foreach ((string name, string value) in environment ?? new Dictionary<string, string>())
        {
            start.Environment[name] = value;
        }

        // A node makes none itself where its drives lie beside it.
        start.Environment["MINIO_KMS_SECRET_KEY"] = "bench:" + Convert.ToBase64String(new byte[32]);
        long began = Stopwatch.GetTimestamp();
        Process process = ChildProcesses.Start(start);
        Task<string> log = process.StandardError.ReadToEndAsync();
        using var limit = new CancellationTokenSource(StartLimit);
        using CancellationTokenRegistration end = limit.Token.Register(process.Kill);
        while (await process.StandardOutput.ReadLineAsync() is { } line)
        {
            if (line.StartsWith("ready", StringComparison.OrdinalIgnoreCase))
            {
                TimeSpan startTime = Stopwatch.GetElapsedTime(began);
                _ = process.StandardOutput.ReadToEndAsync();
                return new ServerProcess(process, port, folder, startTime);
            }
        }

        throw new InvalidOperationException(
            $"{program} {string.Join(' ', arguments)} ended, or took too long, before it was ready: {await log}");
    }

    public static int FindPort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}

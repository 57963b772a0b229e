using System.Diagnostics;
using System.Text;
using System.Text.RegularExpressions;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Tables;

/// <summary>Three <c>cairn tables</c> behind HAProxy, with the environment and the file of MinIODB's deployment guide.</summary>
/// <remarks>Only names, ports and the credential differ from the guide. Number 0 is the balancer.</remarks>
internal sealed class MinIODBDeployment(ProcessNode store) : IAsyncDisposable
{
    public const string Bucket = "miniodb-data";

    private static readonly string[] GuidePorts = ["8080", "8081", "9090"];

    private readonly ScratchFolder _scratch = new();
    private readonly int[] _firstPorts = [.. Enumerable.Range(0, 4).Select(_ => FreePorts.Pick())];
    private readonly Process?[] _processes = new Process?[4];
    private readonly StringBuilder _log = new();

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

    public Process this[int number] => _processes[number]!;

    /// <summary>What stands for a port of the guide.</summary>
    public string AddressOf(int number, string port) => $"127.0.0.1:{_firstPorts[number] + Array.IndexOf(GuidePorts, port)}";

    public void StartNode(int number) => Start(number, CairnExecutable.FilePath, ["start"], new()
    {
        ["MINIODB_SERVER_NODE_ID"] = $"miniodb_miniodb-{number}",
        ["MINIODB_SERVER_GRPC_PORT"] = AddressOf(number, "8080"),
        ["MINIODB_SERVER_REST_PORT"] = AddressOf(number, "8081"),
        ["MINIODB_SERVER_METRICS_PORT"] = AddressOf(number, "9090"),
        ["MINIODB_REDIS_SENTINEL_ENABLED"] = "true",
        ["MINIODB_REDIS_SENTINEL_MASTER_NAME"] = "mymaster",
        ["MINIODB_REDIS_SENTINEL_ADDERS"] = "redis-sentinel:26379",
        ["MINIODB_STORAGE_MINIO_ENDPOINT"] = store.Endpoint.Authority,
        ["MINIODB_STORAGE_MINIO_ACCESS_KEY"] = store.AccessKey,
        ["MINIODB_STORAGE_MINIO_SECRET_KEY"] = store.SecretKey,
        ["MINIODB_STORAGE_MINIO_BUCKET"] = Bucket,
        ["MINIODB_STORAGE_MINIO_USE_SSL"] = "false",
        ["MINIODB_COORDINATOR_ENABLED"] = "true",
        ["MINIODB_COORDINATOR_MODE"] = "distributed",
        ["MINIODB_QUERY_CACHE_ENABLED"] = "true",
        ["MINIODB_QUERY_CACHE_DISTRIBUTED"] = "true",
        ["MINIODB_BUFFER_SIZE"] = "10000",
        ["MINIODB_BUFFER_FLUSH_INTERVAL"] = "60",
        ["MINIODB_METADATA_BACKUP_ENABLED"] = "true",
        ["MINIODB_METADATA_BACKUP_INTERVAL"] = "3600",
        ["TMPDIR"] = _scratch.CreateFolder($"node{number}"),
    });

    public static string ReadGuideFile() =>
        File.ReadAllText(Path.Combine(RepositoryFolder.Root, "tests/Cairn.SystemTests/Tables/miniodb-haproxy.cfg"));

    /// <param name="text">HAProxy's file, with the names and ports of the guide.</param>
    public void StartBalancer(string text)
    {
        File.WriteAllText(_scratch.Combine("haproxy.cfg"), Regex.Replace(
            text, @"(?:\*|miniodb-(\d)):(\d+)", match => AddressOf(int.Parse("0" + match.Groups[1].Value), match.Groups[2].Value)));
        Start(0, "/usr/sbin/haproxy", ["-db", "-f", "haproxy.cfg"], []);
    }

    /// <summary>Runs a line of the guide in a shell; localhost is the first node.</summary>
    public async Task<string> RunAsync(string line) =>
        (await new ForeignProgram("/bin/bash", _scratch.Location, new Dictionary<string, string>())
        .CallAsync("-o", "pipefail", "-c", Regex.Replace(
            line, @"(loadbalancer|localhost):(\d+)", match =>
                AddressOf(match.Groups[1].Value == "localhost" ? 1 : 0, match.Groups[2].Value))))
        .Output;

    public async ValueTask DisposeAsync()
    {
        foreach (Process process in _processes.OfType<Process>())
        {
            process.Kill(entireProcessTree: true);
            await process.WaitForExitAsync();
            process.Dispose();
        }

        TestContext.Current.TestOutputHelper?.WriteLine(Log);
        _scratch.Dispose();
    }

    private void Start(int number, string program, string[] arguments, Dictionary<string, string> environment)
    {
        Process process = _processes[number] = new ForeignProgram(program, _scratch.Location, environment).Start(arguments);
        process.OutputDataReceived += Append;
        process.ErrorDataReceived += Append;
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();

        void Append(object sender, DataReceivedEventArgs line)
        {
            lock (_log)
            {
                _log.Append(number).Append(": ").AppendLine(line.Data);
            }
        }
    }
}

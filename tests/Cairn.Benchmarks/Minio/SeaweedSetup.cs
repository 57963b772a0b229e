using System.Diagnostics;
using System.Net;
using Cairn.Benchmarks.Http;

namespace Cairn.Benchmarks.Minio;

/// <summary>Sets up SeaweedFS: every node is a volume server, and the first is also the master, the filer and the S3 gateway.</summary>
/// <remarks>
/// Only the content has copies, because the filer keeps all metadata in its own LevelDB. The buckets get the storage rule for syncs,
/// but the S3 gateway of version 4.18 does not pass that rule on to the volume servers.
/// </remarks>
internal sealed class SeaweedSetup(string program, string folder, IPAddress host, StoreShape shape) : IReplicatingStore
{
    // A new master creates no volume for 15 seconds. Concurrent PUTs fail during that time, although a single one may succeed.
    private static readonly TimeSpan FirstVolumeDelay = TimeSpan.FromSeconds(20);

    private readonly (int Http, int Grpc) _master = (ServerProcess.FindPort(), ServerProcess.FindPort());

    private string MasterAddress => $"{host}:{_master.Http}.{_master.Grpc}";

    public ProcessStartInfo PrepareNode(int node, Uri endpoint)
    {
        string drives = string.Join(',', shape.ListDrives(folder, node).Select(drive => Directory.CreateDirectory(drive).FullName));
        string[] role = node == 0
            ? ListFirstNodeOptions(endpoint)
            : ["volume", $"-master={MasterAddress}", "-max=100", .. PickPorts("-")];
        return new ProcessStartInfo(program, ["-logtostderr=true", .. role, $"-ip={host}", $"-dir={drives}"])
        {
            WorkingDirectory = folder,
            Environment =
            {
                ["HOME"] = folder,
                ["AWS_ACCESS_KEY_ID"] = ServerProcess.AccessKey,
                ["AWS_SECRET_ACCESS_KEY"] = ServerProcess.SecretKey,
            },
        };
    }

    public void Configure()
    {
        // The shell reads its commands from standard input, and waits without a limit for the master.
        const string Script = """echo 'fs.configure -locationPrefix=/buckets/ -fsync -apply' | timeout 30 "$0" shell -master="$1" """;
        string rules = SystemCommand.Run("sh", "-c", Script, program, MasterAddress);
        if (!rules.Contains("\"fsync\"", StringComparison.Ordinal))
        {
            throw new InvalidOperationException($"SeaweedFS has not accepted the rule for syncs: {rules}");
        }

        Thread.Sleep(FirstVolumeDelay);
    }

    // The default gRPC port is 10,000 above the HTTP port, which can exceed the highest port.
    private static string[] PickPorts(string prefix) =>
        [$"{prefix}port={ServerProcess.FindPort()}", $"{prefix}port.grpc={ServerProcess.FindPort()}"];

    private string[] ListFirstNodeOptions(Uri endpoint) =>
    [
        "server", "-master.telemetry=false", $"-master.dir={Directory.CreateDirectory($"{folder}/master").FullName}",
        $"-master.port={_master.Http}", $"-master.port.grpc={_master.Grpc}", $"-master.defaultReplication=00{shape.Copies - 1}",
        "-volume.max=100", .. PickPorts("-volume."),
        "-filer", "-filer.localSocket=filer.sock", .. PickPorts("-filer."),
        "-s3", "-s3.localSocket=s3.sock", $"-s3.port={endpoint.Port}", $"-s3.port.grpc={ServerProcess.FindPort()}", "-s3.port.iceberg=0",
    ];
}

using System.Diagnostics;
using System.Net;
using Cairn.Benchmarks.Http;

namespace Cairn.Benchmarks.Minio;

/// <summary>Sets up Garage with both of its syncs, which are off by default, and without compression, like the other stores.</summary>
/// <remarks>Garage has no TLS for clients. It stores equal blocks only once, so its workloads need unique content.</remarks>
internal sealed class GarageSetup(string program, string folder, IPAddress host, StoreShape shape) : IReplicatingStore
{
    private bool _hasLayout;

    public ProcessStartInfo PrepareNode(int node, Uri endpoint)
    {
        IEnumerable<string> drives = shape.ListDrives(folder, node)
            .Select(drive => $$"""{ path = "{{Directory.CreateDirectory(drive).FullName}}", capacity = "100G" }""");
        IPEndPoint rpc = new(host, ServerProcess.FindPort());
        File.WriteAllText(ConfigurationOf(node), $"""
            metadata_dir = "{folder}/metadata{node}"
            data_dir = [{string.Join(", ", drives)}]
            db_engine = "lmdb"
            metadata_fsync = true
            data_fsync = true
            compression_level = "none"
            replication_factor = {shape.Copies}
            consistency_mode = "consistent"
            rpc_bind_addr = "{rpc}"
            rpc_public_addr = "{rpc}"
            rpc_secret = "{ServerProcess.SecretKey}"

            [s3_api]
            s3_region = "us-east-1"
            api_bind_addr = "{endpoint.Authority}"
            """);

        // By default, Garage logs every request.
        return new ProcessStartInfo(program, ["--config", ConfigurationOf(node), "server"]) { Environment = { ["RUST_LOG"] = "warn" } };
    }

    public void Configure()
    {
        if (!_hasLayout)
        {
            for (int node = 0; node < shape.Nodes; node++)
            {
                string address = Run(node, "node", "id", "--quiet");
                if (node > 0)
                {
                    Run(0, "node", "connect", address);
                }

                Run(0, "layout", "assign", "--zone", $"zone{node}", "--capacity", "100G", address.Split('@')[0]);
            }

            Run(0, "layout", "apply", "--version", "1");
            _hasLayout = true;
        }

        if (!Run(0, "key", "list").Contains(ServerProcess.AccessKey, StringComparison.Ordinal))
        {
            Run(0, "key", "import", "--yes", ServerProcess.AccessKey, ServerProcess.SecretKey);
        }

        Run(0, "key", "allow", "--create-bucket", ServerProcess.AccessKey);
    }

    /// <summary>Applies from the next start.</summary>
    public void DisableSyncs()
    {
        foreach (string path in Enumerable.Range(0, shape.Nodes).Select(ConfigurationOf))
        {
            File.WriteAllText(path, File.ReadAllText(path).Replace("_fsync = true", "_fsync = false", StringComparison.Ordinal));
        }
    }

    private string ConfigurationOf(int node) => $"{folder}/garage{node}.toml";

    private string Run(int node, params string[] arguments) =>
        SystemCommand.Run(program, ["--config", ConfigurationOf(node), .. arguments]);
}

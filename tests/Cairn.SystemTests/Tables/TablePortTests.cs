using System.Net;
using System.Net.Sockets;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Tables;

/// <summary>Tables in <c>cairn server</c>, as a person meets them at the first start.</summary>
[Trait("suite", "system")]
public sealed class TablePortTests
{
    [Fact]
    public async Task A_single_node_prints_a_curl_line_that_works_and_survives_a_taken_port()
    {
        using ScratchFolder folder = new();
        TestCertificate certificate = new(folder.CreateFolder("certs"));
        using TcpListener other = new(IPAddress.Loopback, 0);
        other.Start();
        await using ProcessNode node = await ProcessNode.StartNewAsync(new ProcessNodeOptions
        {
            Certificate = certificate,
            Environment = new Dictionary<string, string> { ["CAIRN_TABLES"] = "" },
            Arguments = ["--tables-address", "0", "--tables-grpc-address", $"{other.LocalEndpoint}", "--tables-metrics-address", "off"],
        });
        await Eventually.HoldsAsync(() => node.CountInLog("Ready") == 1 && node.CountInLog("--tables-grpc-address") == 1);
        Assert.DoesNotContain(node.ReadLoadedFiles(), file => file.Contains("duckdb", StringComparison.OrdinalIgnoreCase));
        Assert.InRange(node.ReadOwnBytes(), 1, 100 << 20);

        string line = node.Log.Split('\n').Single(each => each.Contains(" curl ", StringComparison.Ordinal));
        Assert.Contains("$(cairn tables key)\" https://127.0.0.1:", line);
        ForeignProgram shell = new("/bin/bash", folder.Location, new Dictionary<string, string>
        {
            ["CAIRN_ROOT_PASSWORD"] = node.SecretKey,
            ["CURL_CA_BUNDLE"] = certificate.CertificatePath,
            ["PATH"] = $"{Path.GetDirectoryName(CairnExecutable.FilePath)}:/usr/bin:/bin",
        });
        Assert.Contains("\"success\":true", (await shell.CallAsync("-c", line)).Output);
        Assert.Equal(0, await node.StopAsync());
    }
}

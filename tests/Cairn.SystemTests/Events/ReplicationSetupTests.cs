using Cairn.SystemTests.Harness;
using static Cairn.SystemTests.Events.ReplicatingNode;

namespace Cairn.SystemTests.Events;

/// <summary>An operator sets up replication with MinIO's client and with the command line.</summary>
[Trait("suite", "interop")]
public sealed class ReplicationSetupTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_command_line_and_MinIOs_client_set_up_replication()
    {
        string program = InstalledPrograms.Current("mc");
        await using ReplicatingNode here = await StartAsync(isVersioned: true);
        await here.Client.CreateBucketAsync("copies", Token);
        await here.Client.CreateBucketAsync("more", Token);
        ProcessNode node = here.Node;
        Dictionary<string, string> variables = new()
        {
            ["MC_HOST_here"] = $"http://{node.AccessKey}:{node.SecretKey}@{node.Endpoint.Authority}",
            ["CAIRN_ROOT_USER"] = node.AccessKey,
            ["CAIRN_ROOT_PASSWORD"] = node.SecretKey,
        };
        ForeignProgram mc = new(program, node.HomeFolder, variables);
        ForeignProgram cairn = new(CairnExecutable.FilePath, node.HomeFolder, variables);
        await mc.CallAsync("replicate", "add", "here/photos", "--remote-bucket", "here/copies", "--priority", "1");
        await here.PutAsync("a", "x");
        await Eventually.HoldsAsync(async () => await here.Client.DescribeObjectAsync("copies", "a", Token) is not null);
        Assert.Contains("copies", (await mc.CallAsync("replicate", "ls", "here/photos")).Output, StringComparison.Ordinal);
        await mc.CallAsync("replicate", "rm", "--all", "--force", "here/photos");

        await File.WriteAllTextAsync(Path.Combine(node.HomeFolder, "secret"), node.SecretKey, Token);
        string arn = await CallAsync("add", Bucket, node.Endpoint + "more", "--target-key", node.AccessKey, "--secret-file", "secret");
        await File.WriteAllTextAsync(
            Path.Combine(node.HomeFolder, "rules"),
            $"<ReplicationConfiguration>{Rule(arn, "", "ExistingObject")}</ReplicationConfiguration>",
            Token);
        await CallAsync("rules", Bucket, "rules");
        await Eventually.HoldsAsync(async () => await here.Client.DescribeObjectAsync("more", "a", Token) is not null);
        Assert.Contains(arn, await CallAsync("status"), StringComparison.Ordinal);

        async Task<string> CallAsync(params string[] arguments) =>
            (await cairn.CallAsync(["admin", "replication", .. arguments, "--endpoint", $"{node.Endpoint}"])).Output.Trim();
    }
}

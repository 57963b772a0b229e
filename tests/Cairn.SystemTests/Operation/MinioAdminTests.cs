using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Operation;

/// <summary>An operator inspects a node with MinIO's client.</summary>
[Trait("suite", "interop")]
public sealed class MinioAdminTests
{
    [Fact]
    public async Task Mc_shows_totals_drives_and_log_and_has_a_bucket_checked()
    {
        string program = InstalledPrograms.Current("mc");
        await using ProcessNode node = await ProcessNode.StartNewAsync();
        Dictionary<string, string> alias = new() { ["MC_HOST_a"] = $"http://{node.AccessKey}:{node.SecretKey}@{node.Endpoint.Authority}" };
        ProgramResult said = await new ForeignProgram("/bin/bash", node.AsideFolder, alias).CallAsync(
            "-ec",
            """
            printf hi >file; "$0" mb a/media; "$0" cp file "a/media/a b/c"
            "$0" admin info a
            "$0" admin heal --recursive --json "a/media/a b/"
            ! "$0" admin config get a scanner
            exec 3< <(exec "$0" admin logs --json a 2>&1)
            follower=$!
            grep -m 1 self-test <&3
            kill "$follower" || true
            """,
            program);
        TestContext.Current.TestOutputHelper?.WriteLine(said.Output);
        Assert.Matches("(?s)2 B Used, 1 Bucket, 1 Object.*4 drives online, 0 drives offline, EC:2", said.Output);
        Assert.Matches("(?s)[1-9][0-9]* shards and records checked.*passed their self-test", said.Output);
        Assert.Matches("'get-config-kv'.*cairn admin settings", said.Errors);
    }
}

using Cairn.SystemTests.Clients;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Recovery;

/// <summary>Destroys a store that has a backup and a replica, and recovers it with the commands of docs/operate/lost-site.md.</summary>
[Trait("suite", "system")]
public sealed class LostSiteTests
{
    private const string Rules = "<ReplicationConfiguration><Rule><Status>Enabled</Status>"
        + "<DeleteReplication><Status>Enabled</Status></DeleteReplication>"
        + "<Destination><Bucket>arn:aws:s3:::copies</Bucket></Destination></Rule></ReplicationConfiguration>";

    [Fact]
    [Nodes(2)]
    public async Task Every_write_that_the_backup_or_the_replica_has_returns()
    {
        using ScratchFolder scratch = new();
        string backup = scratch.CreateFolder("backup");
        await using ProcessNode far = await ProcessNode.StartNewAsync(new() { DriveCount = 1 });
        await RunAsync(far, $"""
            (umask 077; head -c 32 /dev/urandom | base64 > {scratch.Combine("key")}; echo a-long-secret > {scratch.Combine("secret.txt")})
            cairn mb s3://copies
            cairn admin user add copier --secret-file {scratch.Combine("secret.txt")}
            cairn admin policy attach readwrite --user copier
            """);
        Dictionary<string, string> variables = new() { ["CAIRN_BACKUP_KEY_FILE"] = scratch.Combine("key") };
        await using (ProcessNode old = await ProcessNode.StartNewAsync(new() { DriveCount = 1, Environment = variables }))
        {
            await RunAsync(old, $"""
                cairn mb s3://photos
                echo unsent | cairn cp - s3://photos/monday.jpg
                echo stale | cairn cp - {far.Endpoint}copies/monday.jpg
                cairn admin replication add photos {far.Endpoint}copies --target-key copier --secret-file {scratch.Combine("secret.txt")}
                echo '{Rules}' > rules.xml
                cairn admin replication rules photos rules.xml
                echo monday | cairn cp - s3://photos/ledger.csv
                """);

            // The target's dates are whole seconds, and an object from the second of the backup would count as newer.
            long second = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
            await Eventually.HoldsAsync(() => DateTimeOffset.UtcNow.ToUnixTimeSeconds() > second);
            await old.StopAsync();
            variables["CAIRN_BACKUP_TO"] = backup;
            await old.StartAsync();
            await Eventually.HoldsAsync(() => old.CountInLog("BackupRun succeeded") > 0);
            await RunAsync(old, "echo tuesday | cairn cp - s3://photos/ledger.csv; echo new | cairn cp - s3://photos/tuesday.jpg");
            await Eventually.HoldsAsync(async () => await ReadAsync(far, "copies") == "stale tuesday new");
        }

        variables.Remove("CAIRN_BACKUP_TO");
        variables["CAIRN_RESTORE_FROM"] = backup;
        await using ProcessNode node = ProcessNode.Prepare(new() { DriveCount = 1, Environment = variables });
        File.Copy(scratch.Combine("secret.txt"), Path.Combine(node.HomeFolder, "secret.txt"));
        IReadOnlyList<PageStep> steps = PageStep.ReadAll("docs/operate/lost-site.md");
        Runbook runbook = new([node, far], steps);
        foreach (string section in steps.Select(step => step.Section).Distinct())
        {
            await runbook.FollowAsync(section);
        }

        Assert.Equal("unsent tuesday new", await ReadAsync(node, "photos"));
        Assert.Equal("unsent tuesday new", await ReadAsync(far, "copies"));
    }

    private static async Task<string> ReadAsync(ProcessNode node, string bucket) => (await RunAsync(
        node, $"echo $(for key in monday.jpg ledger.csv tuesday.jpg; do cairn cat s3://{bucket}/$key || true; done)")).Trim();

    private static async Task<string> RunAsync(ProcessNode node, string commands) => (await Runbook.RunAsync(
        node,
        "export TARGET_ACCESS_KEY_ID=$CAIRN_ROOT_USER TARGET_SECRET_ACCESS_KEY=$CAIRN_ROOT_PASSWORD\n"
            + $"cairn() {{ command cairn \"$@\" --endpoint {node.Endpoint}; }}\n{commands}")).EnsureSuccess().Output;
}

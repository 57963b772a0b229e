using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Operation;

/// <summary>Method: the real program as an administrator types it, against a real node.</summary>
[Trait("suite", "system")]
public sealed class UserCommandTests
{
    [Fact]
    public async Task Users_groups_policies_and_keys_are_made_shown_and_removed_by_the_command_line()
    {
        await using ProcessNode node = await ProcessNode.StartNewAsync(new ProcessNodeOptions { DriveCount = 1 });
        using var folder = new ScratchFolder();
        await File.WriteAllTextAsync(Path.Combine(folder.Location, "secret.txt"), "the secret of alice\n");
        await File.WriteAllTextAsync(
            Path.Combine(folder.Location, "photos.json"),
            """{"Statement":{"Sid":"Photos","Effect":"Allow","Action":"s3:GetObject","Resource":"arn:aws:s3:::photos/*"}}""");

        ProgramResult added = await CallAsync(node, folder, "user add alice --policy readonly --secret-file secret.txt");
        Assert.DoesNotContain("the secret", added.Output, StringComparison.Ordinal);
        Assert.Contains("Secret key: ", (await CallAsync(node, folder, "user add bob")).Output, StringComparison.Ordinal);
        await CallAsync(node, folder, "policy put photos photos.json");
        await CallAsync(node, folder, "policy attach photos --user bob");
        await CallAsync(node, folder, "group add editors --policy readwrite --member alice");
        await CallAsync(node, folder, "key create --user alice --policy-file photos.json --expires 1d --description backup");
        Assert.Contains("alice  enabled  readonly  editors", (await CallAsync(node, folder, "user list")).Output, StringComparison.Ordinal);
        Assert.Contains("backup", (await CallAsync(node, folder, "key list --user alice")).Output, StringComparison.Ordinal);
        Assert.Contains(
            "statement 1 (Photos) of the policy photos",
            (await CallAsync(node, folder, "policy explain s3:GetObject photos/a --user bob")).Output,
            StringComparison.Ordinal);
        Assert.Equal(4, (await RunAsync(node, folder, "policy explain s3:PutObject photos/a --user bob")).ExitCode);

        // The node reads everything back, and the users with their secrets are still there.
        Assert.Equal(0, await node.StopAsync());
        await node.StartAsync();
        await CallAsync(node, folder, "group members editors --remove alice");
        await CallAsync(node, folder, "user set-policy alice consoleAdmin");
        ProgramResult byAlice = await RunAsync(node, folder, "user list --json --access-key alice --secret-key", "the secret of alice");
        Assert.Contains("\"name\": \"alice\"", byAlice.EnsureSuccess().Output, StringComparison.Ordinal);

        await CallAsync(node, folder, "user remove alice");
        Assert.Empty((await CallAsync(node, folder, "key list --user alice")).Lines.Skip(1));
        ProgramResult missing = await RunAsync(node, folder, "user remove alice");
        Assert.Equal(1, missing.ExitCode);
        Assert.Contains("NoSuchUser", missing.Errors, StringComparison.Ordinal);
    }

    private static async Task<ProgramResult> CallAsync(ProcessNode node, ScratchFolder folder, string command) =>
        (await RunAsync(node, folder, command)).EnsureSuccess();

    private static Task<ProgramResult> RunAsync(ProcessNode node, ScratchFolder folder, string command, params string[] more)
    {
        var environment = new Dictionary<string, string>
        {
            ["CAIRN_ROOT_USER"] = node.AccessKey,
            ["CAIRN_ROOT_PASSWORD"] = node.SecretKey,
        };
        return new ForeignProgram(CairnExecutable.FilePath, folder.Location, environment)
            .RunAsync(["admin", .. command.Split(' '), .. more, "--endpoint", node.Endpoint.ToString()]);
    }
}

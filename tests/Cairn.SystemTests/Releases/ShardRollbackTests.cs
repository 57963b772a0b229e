using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Releases;

/// <summary>Release 0.4.0 runs on a store with proofs of shards and checked copies of documents, and its writes survive.</summary>
/// <remarks>Each release writes a user, and objects whose shards are in rows, in packs, in files and in parts.</remarks>
[Trait("suite", "release")]
public sealed class ShardRollbackTests
{
    [Fact]
    public async Task A_store_is_upgraded_rolled_back_written_and_upgraded_again()
    {
        string released = RollingUpdateTests.FindRelease("efb9a809");
        using ScratchFolder scratch = new();
        string link = scratch.Combine("cairn");

        // The launcher drops the built program from the command line, and runs the one that the link names.
        await using ProcessNode node = ProcessNode.Prepare(
            new ProcessNodeOptions { Launcher = ["sh", "-c", $"exec {link} \"$@\""] });
        StoredObjects objects = new(node);
        List<string> users = [];
        await StartAsync(released);
        await objects.CreateBucketAsync();
        await objects.WriteAsync("released", 1);
        await AddUserAsync("released");

        await RestartAsync(CairnExecutable.FilePath);
        await objects.WriteAsync("upgraded", 1);
        await objects.WriteAsync("overwritten", 1);
        await objects.WriteAsync("deleted", 1);
        await AddUserAsync("upgraded");

        await RestartAsync(released);
        await objects.WriteAsync("overwritten", 1);
        await objects.DeleteAsync("deleted");
        await objects.WriteAsync("rolled-back", 1);
        await AddUserAsync("rolled-back");
        await VerifyAsync();
        (await RunAsync(released, "admin", "heal", "--verify", "--endpoint", $"{node.Endpoint}")).EnsureSuccess();
        Assert.Equal(0, await node.StopAsync());
        (await RunAsync(released, ["inspect", .. node.DriveFolders])).EnsureSuccess();

        await StartAsync(CairnExecutable.FilePath);
        await VerifyAsync();
        Assert.Equal(0, await node.StopAsync());
        await DriveInspection.AssertWholeAsync(node);
        Assert.All(node.DriveFolders, AssertHasPacksAndCheckedCopies);

        // The second drive gets the files of the first, some with proofs and some without.
        (await RunAsync("/bin/cp", "-r", $"{node.DriveFolders[0]}/shards", node.DriveFolders[1])).EnsureSuccess();
        await StartAsync(CairnExecutable.FilePath);
        (await RunAsync(link, "admin", "heal", "--verify", "--endpoint", $"{node.Endpoint}")).EnsureSuccess();
        await objects.VerifyAsync();

        await RestartAsync(released);
        await VerifyAsync();
        (await RunAsync(released, "admin", "heal", "--verify", "--endpoint", $"{node.Endpoint}")).EnsureSuccess();
        Assert.Equal(0, await node.StopAsync());
        await DriveInspection.AssertWholeAsync(node);

        async Task AddUserAsync(string name)
        {
            users.Add(name);
            (await RunAsync(link, "admin", "user", "add", name, "--policy", "readwrite", "--endpoint", $"{node.Endpoint}")).EnsureSuccess();
        }

        async Task VerifyAsync()
        {
            await objects.VerifyAsync();
            string listed = (await RunAsync(link, "admin", "user", "list", "--endpoint", $"{node.Endpoint}")).EnsureSuccess().Output;
            Assert.All(users, user => Assert.Contains(user, listed, StringComparison.Ordinal));
        }

        async Task RestartAsync(string program)
        {
            Assert.Equal(0, await node.StopAsync());
            await StartAsync(program);
        }

        Task StartAsync(string program)
        {
            File.Delete(link);
            File.CreateSymbolicLink(link, program);
            return node.StartAsync();
        }

        Task<ProgramResult> RunAsync(string program, params string[] arguments)
        {
            Dictionary<string, string> keys = new() { ["CAIRN_ROOT_USER"] = node.AccessKey, ["CAIRN_ROOT_PASSWORD"] = node.SecretKey };
            return new ForeignProgram(program, scratch.Location, keys).RunAsync(arguments);
        }
    }

    private static void AssertHasPacksAndCheckedCopies(string drive)
    {
        Assert.NotEmpty(Directory.GetFiles($"{drive}/index", "pack-*"));
        foreach (string document in (string[])[$"{drive}/format.json", $"{drive}/documents/agreement"])
        {
            Assert.EndsWith(File.ReadAllText(document), File.ReadAllText(document + ".new"), StringComparison.Ordinal);
        }
    }
}

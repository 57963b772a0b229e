using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Releases;

/// <summary>Release 0.4.0 runs on a store with proofs of shards and checked copies of documents, and its writes survive.</summary>
/// <remarks>Each release writes a user, and objects whose shards are in rows, in packs, in files and in parts.</remarks>
[Trait("suite", "release")]
public sealed class ShardRollbackTests : IAsyncDisposable
{
    private readonly ScratchFolder _scratch = new();
    private readonly List<string> _users = [];
    private readonly string _link;
    private readonly ProcessNode _node;
    private readonly StoredObjects _objects;

    public ShardRollbackTests()
    {
        // The launcher drops the built program from the command line, and runs the one that the link names.
        _link = _scratch.Combine("cairn");
        _node = ProcessNode.Prepare(new ProcessNodeOptions { Launcher = ["sh", "-c", $"exec {_link} \"$@\""] });
        _objects = new StoredObjects(_node);
    }

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        _scratch.Dispose();
    }

    [Fact]
    public async Task A_store_is_upgraded_rolled_back_written_and_upgraded_again()
    {
        string released = RepositoryFolder.FindRelease("efb9a809");
        await StartAsync(released);
        await _objects.CreateBucketAsync();
        await _objects.WriteAsync("released", 1);
        await AddUserAsync("released");

        await RestartAsync(CairnExecutable.FilePath);
        await _objects.WriteAsync("upgraded", 1);
        await _objects.WriteAsync("overwritten", 1);
        await _objects.WriteAsync("deleted", 1);
        await AddUserAsync("upgraded");

        await RestartAsync(released);
        await _objects.WriteAsync("overwritten", 1);
        await _objects.DeleteAsync("deleted");
        await _objects.WriteAsync("rolled-back", 1);
        await AddUserAsync("rolled-back");
        await VerifyAsync();
        (await RunAsync(released, "admin", "heal", "--verify", "--endpoint", $"{_node.Endpoint}")).EnsureSuccess();
        Assert.Equal(0, await _node.StopAsync());
        (await RunAsync(released, ["inspect", .. _node.DriveFolders])).EnsureSuccess();

        await StartAsync(CairnExecutable.FilePath);
        await VerifyAsync();
        Assert.Equal(0, await _node.StopAsync());
        await DriveInspection.AssertWholeAsync(_node);
        Assert.All(_node.DriveFolders, AssertHasPacksAndCheckedCopies);

        // The second drive gets the files of the first, some with proofs and some without.
        (await RunAsync("/bin/cp", "-r", $"{_node.DriveFolders[0]}/shards", _node.DriveFolders[1])).EnsureSuccess();
        await StartAsync(CairnExecutable.FilePath);
        (await RunAsync(_link, "admin", "heal", "--verify", "--endpoint", $"{_node.Endpoint}")).EnsureSuccess();
        await _objects.VerifyAsync();

        await RestartAsync(released);
        await VerifyAsync();
        (await RunAsync(released, "admin", "heal", "--verify", "--endpoint", $"{_node.Endpoint}")).EnsureSuccess();
        Assert.Equal(0, await _node.StopAsync());
        await DriveInspection.AssertWholeAsync(_node);
    }

    private async Task AddUserAsync(string name)
    {
        _users.Add(name);
        (await RunAsync(_link, "admin", "user", "add", name, "--policy", "readwrite", "--endpoint", $"{_node.Endpoint}")).EnsureSuccess();
    }

    private async Task VerifyAsync()
    {
        await _objects.VerifyAsync();
        string listed = (await RunAsync(_link, "admin", "user", "list", "--endpoint", $"{_node.Endpoint}")).EnsureSuccess().Output;
        Assert.All(_users, user => Assert.Contains(user, listed, StringComparison.Ordinal));
    }

    private async Task RestartAsync(string program)
    {
        Assert.Equal(0, await _node.StopAsync());
        await StartAsync(program);
    }

    private Task StartAsync(string program)
    {
        File.Delete(_link);
        File.CreateSymbolicLink(_link, program);
        return _node.StartAsync();
    }

    private Task<ProgramResult> RunAsync(string program, params string[] arguments)
    {
        Dictionary<string, string> keys = new() { ["CAIRN_ROOT_USER"] = _node.AccessKey, ["CAIRN_ROOT_PASSWORD"] = _node.SecretKey };
        return new ForeignProgram(program, _scratch.Location, keys).RunAsync(arguments);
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

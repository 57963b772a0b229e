using System.Diagnostics;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.SystemTests.Harness;
using Cairn.TestSupport.Drives;

namespace Cairn.SystemTests.Faults;

/// <summary>A command leaves no file that the node's user cannot open.</summary>
/// <remarks>Not checked: the change of user, which affects the whole process. The tests of the container image cover it.</remarks>
[Trait("suite", "system")]
public sealed class DriveOwnerTests : IDisposable
{
    private static readonly UnixUser Node = new(10001, 10001);
    private static readonly UnixUser Other = new(10002, 10001);

    private readonly ScratchDrives _scratch = new(1);

    private string Drive => _scratch.Paths[0];

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public async Task Root_does_not_accept_the_drive_of_an_ordinary_user()
    {
        await (await _scratch.OpenAsync()).DisposeAsync();
        await GiveAsync(Drive, Node);

        DriveIoException refusal = await Assert.ThrowsAsync<DriveIoException>(() => DriveAcceptance.RunAsync(Drive, _scratch.Options));

        Assert.Contains("docker exec --user 10001:10001", refusal.Message, StringComparison.Ordinal);
        Assert.All(
            Directory.EnumerateFileSystemEntries(Drive, "*", SearchOption.AllDirectories),
            path => Assert.Equal(Node.Id, PathStatus.Find(path)?.Owner));
    }

    [Fact]
    public async Task Another_user_may_change_a_drive_only_after_running_its_node()
    {
        await (await _scratch.OpenAsync()).DisposeAsync();
        await GiveAsync(Drive, Node);
        Assert.Null(DriveOwner.FindObstacle(Drive, Node));
        Assert.NotNull(DriveOwner.FindObstacle(Drive, Other));

        await GiveAsync(Path.Combine(Drive, "index", "CURRENT"), Other);
        Assert.Null(DriveOwner.FindObstacle(Drive, Other));

        UnixUser root = new(0, 0);
        await GiveAsync(Path.Combine(Drive, "index", "CURRENT"), root);
        Assert.NotNull(DriveOwner.FindObstacle(Drive, root));
    }

    [Fact]
    public async Task Key_that_root_renews_keeps_its_owner()
    {
        ForeignProgram cairn = new(CairnExecutable.FilePath, _scratch.Root, new Dictionary<string, string>());
        string key = Path.Combine(_scratch.Root, "certs", "node1", "node.key");
        await cairn.CallAsync("certs", "--out", "certs", "node1");
        await GiveAsync(Path.GetDirectoryName(key)!, Node);
        string first = await File.ReadAllTextAsync(key, TestContext.Current.CancellationToken);

        await cairn.CallAsync("certs", "--out", "certs", "node1");

        Assert.NotEqual(first, await File.ReadAllTextAsync(key, TestContext.Current.CancellationToken));
        Assert.Equal(Node.Id, PathStatus.Find(key)?.Owner);
    }

    private static async Task GiveAsync(string path, UnixUser user)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Needs root, to give files to another user.");
        using Process chown = Process.Start("chown", ["-R", user.ToString(), path]);
        await chown.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.Equal(0, chown.ExitCode);
    }
}

using System.Diagnostics;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Faults;

[Trait("suite", "system")]
public sealed class DriveSurgeryTests
{
    [Fact]
    public async Task A_drive_is_destroyed_while_files_are_created_in_it()
    {
        const int Files = 500;
        await using ProcessNode node = ProcessNode.Prepare(new());
        string index = Directory.CreateDirectory(Path.Combine(node.DriveFolders[0], "index")).FullName;

        // Like a node's open folder, the shell's working directory follows the move.
        string script = $"for n in $(seq {10 * Files}); do : > $n; [ $n = {Files} ] && echo; done 2> /dev/null";
        ProcessStartInfo start = new("sh", ["-c", script]) { WorkingDirectory = index, RedirectStandardOutput = true };
        using Process writer = Process.Start(start)!;
        Assert.NotNull(await writer.StandardOutput.ReadLineAsync(TestContext.Current.CancellationToken));

        DriveSurgery.Destroy(node, 0);

        await writer.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.False(Directory.Exists(node.DriveFolders[0]));
        Assert.Empty(Directory.GetFileSystemEntries(node.AsideFolder));
    }
}

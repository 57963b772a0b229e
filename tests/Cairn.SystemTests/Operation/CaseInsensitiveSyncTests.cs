using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Operation;

/// <summary>Downloads with cairn sync to a real file system that ignores case.</summary>
[Trait("suite", "soak")]
public sealed class CaseInsensitiveSyncTests
{
    [Fact]
    public async Task Nothing_is_deleted_while_a_folder_is_spelled_differently_from_its_prefix()
    {
        await using ProcessNode node = await ProcessNode.StartNewAsync(new ProcessNodeOptions
        {
            Environment = new Dictionary<string, string> { ["CAIRN_ROOT_USER"] = "", ["CAIRN_ROOT_PASSWORD"] = "" },
        });
        using ScratchFolder home = new();
        Directory.CreateSymbolicLink(home.Combine("data"), Path.GetDirectoryName(node.DriveFolders[0])!);
        string copy = Directory.CreateDirectory(home.Combine("copy")).FullName;
        await using LoopDrive drive = await LoopDrive.MountAsync(copy, 16 << 20, ignoresCase: true);
        ForeignProgram shell = new("/bin/bash", home.Location, new Dictionary<string, string>
        {
            ["PATH"] = $"{Path.GetDirectoryName(CairnExecutable.FilePath)}:/usr/bin:/bin",
        });
        await shell.CallAsync("-ec", $"""
            cairn ready --wait 60 --endpoint {node.Endpoint}
            cairn mb s3://files
            echo text | cairn cp - s3://files/Docs/report
            mkdir copy/docs
            touch copy/extra
            """);

        ProgramResult refused = await shell.RunAsync(["-c", "cairn sync s3://files copy --delete"]);
        Assert.Equal(["docs/report", "extra"], ListFiles());
        Assert.NotEqual(0, refused.ExitCode);
        Assert.Contains("another spelling", refused.Errors, StringComparison.Ordinal);

        await shell.CallAsync("-ec", "rm -r copy/docs; cairn sync s3://files copy --delete");
        Assert.Equal(["Docs/report"], ListFiles());

        IEnumerable<string> ListFiles() =>
            Directory.GetFiles(copy, "*", SearchOption.AllDirectories).Select(file => Path.GetRelativePath(copy, file)).Order();
    }
}

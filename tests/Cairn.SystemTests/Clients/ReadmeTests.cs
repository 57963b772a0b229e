using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Clients;

/// <summary>Method: the commands of the README's first session, as they stand there, in a shell with a home of its own.</summary>
[Trait("suite", "interop")]
public sealed class ReadmeTests
{
    private const string AddressOfReadme = "127.0.0.1:9000";

    [Fact]
    public async Task First_session_does_what_it_says()
    {
        ForeignProgram.Require(InstalledPrograms.Current("aws"));
        ForeignProgram.Require(InstalledPrograms.Current("rclone"));
        // Without a credential given to it the node generates one, which the session reads from the file.
        await using var node = await ProcessNode.StartNewAsync(new ProcessNodeOptions
        {
            Environment = new Dictionary<string, string> { ["CAIRN_ROOT_USER"] = "", ["CAIRN_ROOT_PASSWORD"] = "" },
        });
        using var home = new ScratchFolder();
        Directory.CreateSymbolicLink(home.Combine("data"), Path.GetDirectoryName(node.DriveFolders[0])!);
        File.CreateSymbolicLink(home.Combine("cairn"), Path.Combine(RepositoryFolder.Root, "cairn"));
        Payload.WriteFile(home.Combine("Pictures", "cairn.jpg"), 1, 20_000);
        Payload.WriteFile(home.Combine("Documents", "notes", "one.txt"), 2, 300);
        var shell = new ForeignProgram("/bin/bash", home.Location, new Dictionary<string, string>
        {
            ["PATH"] = $"{InstalledPrograms.CurrentFolder}:/usr/bin:/bin",
            ["AWS_EC2_METADATA_DISABLED"] = "true",
        });
        var steps = PageStep.ReadAll("README.md", "First session");
        string session = string.Join('\n', steps.Select(step => step.Commands))
            .Replace(AddressOfReadme, $"127.0.0.1:{node.Port}", StringComparison.Ordinal);

        var result = (await shell.RunAsync(["-c", "set -e\n" + session])).EnsureSuccess();

        Assert.Equal(2, result.Lines.Count(line => line.EndsWith("20000 cairn.jpg", StringComparison.Ordinal)));
        Assert.Contains("1 compared, 0 different", result.Errors, StringComparison.Ordinal);
        Assert.Contains("0 differences found", result.Errors, StringComparison.Ordinal);
        Assert.Contains(result.Lines, line => line.StartsWith("get ", StringComparison.Ordinal));
    }
}

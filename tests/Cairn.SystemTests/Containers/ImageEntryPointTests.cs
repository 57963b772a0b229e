using System.Diagnostics;
using System.Text.RegularExpressions;
using Amazon.S3;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Containers;

/// <summary>Runs the scripts and the variables of the image that takes MinIO's place, without a container engine.</summary>
[Trait("suite", "system")]
public sealed partial class ImageEntryPointTests
{
    private static readonly string Packaging = Path.Join(RepositoryFolder.Root, "eng/packaging");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Root_gives_a_new_drive_to_the_unprivileged_user_and_serves_as_that_user()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Only root can change its user.");
        using ScratchFolder scratch = new();

        await AssertServesAsAsync(10001, scratch, launcher: []);
    }

    [Fact]
    public async Task Under_a_rootless_engine_the_drive_keeps_its_owner()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Only root can map other users.");
        using ScratchFolder scratch = new();
        scratch.CreateFolder("data");
        scratch.CreateFolder("state");
        await Shell(scratch).CallAsync("-c", "chown -R 4242:4242 .");

        // This process keeps the namespace until its input is closed.
        using Process engine = Shell(scratch).Start(["-c", "exec unshare --user sh -c 'echo ready; read line'"]);
        Assert.Equal("ready", await engine.StandardOutput.ReadLineAsync(Token));
        await Shell(scratch).CallAsync(
            "-c", $"for map in uid_map gid_map; do env printf '0 4242 1\\n1 100000 65536\\n' >/proc/{engine.Id}/$map; done");
        try
        {
            await AssertServesAsAsync(4242, scratch, ["nsenter", "--user", "--target", $"{engine.Id}"]);
        }
        finally
        {
            engine.StandardInput.Close();
        }
    }

    private static async Task AssertServesAsAsync(int user, ScratchFolder scratch, string[] launcher)
    {
        scratch.CreateFolder("data", "photos");
        Dictionary<string, string> variables = ReadImageVariables();
        variables["HOME"] = scratch.Location;
        variables["STATE_DIRECTORY"] = scratch.CreateFolder("state");
        await Shell(scratch).CallAsync("-c", "chown --reference=data data/photos");
        await using ProcessNode node = await ProcessNode.StartNewAsync(new ProcessNodeOptions
        {
            DriveCount = 1,
            Launcher = launcher,
            Command = [await InstallScriptsAsync(scratch), "server", scratch.Combine("data")],
            Environment = variables,
        });

        using AmazonS3Client client = S3Clients.Create(TestEndpoint.Of(node));
        await client.PutObjectAsync(new() { BucketName = "photos", Key = "cat", ContentBody = "meow" }, Token);

        Assert.Contains($"Uid:\t{user}\t{user}\t{user}\t{user}", await File.ReadAllLinesAsync($"/proc/{node.ProcessId}/status", Token));
        Assert.Equal(0, await node.StopAsync());
        ProgramResult owners = await Shell(scratch).CallAsync("-c", "find data state -printf '%U:%G\\n' | sort -u");
        Assert.Equal($"{user}:{user}\n", owners.Output);
    }

    private static ForeignProgram Shell(ScratchFolder scratch) => new("/bin/sh", scratch.Location, new Dictionary<string, string>());

    private static Dictionary<string, string> ReadImageVariables() =>
        Variable().Matches(File.ReadAllText(Path.Join(Packaging, "image.sh")).Split("write_image \"$version-minio\"")[1])
            .ToDictionary(match => match.Groups[1].Value, match => match.Groups[2].Value);

    /// <summary>Returns the entry point. Only the folder in which the scripts find each other differs from the image.</summary>
    private static async Task<string> InstallScriptsAsync(ScratchFolder scratch)
    {
        string bin = scratch.CreateFolder("bin");
        File.CreateSymbolicLink(Path.Join(bin, "cairn"), CairnExecutable.FilePath);

        // A child writes them, because a file that this process has open for writing can leak into a fork, and then cannot run.
        await Shell(scratch).CallAsync(
            "-ec",
            "for name in docker-entrypoint.sh minio; do sed \"s|/usr/bin/|$1/|\" \"$0/$name\" >bin/$name; chmod 755 bin/$name; done",
            Path.Join(Packaging, "minio-image"),
            bin);
        return Path.Join(bin, "docker-entrypoint.sh");
    }

    [GeneratedRegex(@"\b((?:CAIRN|MINIO)_\w+)=([^\s']+)")]
    private static partial Regex Variable();
}

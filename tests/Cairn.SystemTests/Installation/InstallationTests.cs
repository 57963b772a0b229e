using Amazon.S3;
using Amazon.S3.Model;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Installation;

/// <summary>Every way to install Cairn gives a program that does its main job.</summary>
/// <remarks>
/// Method: the program is installed outside of the sources and started there as an ordinary user; an object is put, read,
/// and read again after a restart. The Debian package is installed into a copy of this system.
/// </remarks>
[Trait("suite", "release")]
[Collection(PackagesGroup.Name)]
public sealed class InstallationTests(BuiltPackages built)
{
    private static readonly string[] Serve = ["server", "data{1...4}"];

    [Fact]
    public async Task Tarball_serves_from_any_folder()
    {
        using var folder = new ScratchFolder();
        await RunAsync("/usr/bin/tar", folder, "-xzf", built.Tarball);
        AssertNotices(folder.Combine("cairn"));
        await DoMainJobAsync([folder.Combine("cairn", "cairn"), .. Serve], OrdinaryUser.Id);
    }

    [Fact]
    public async Task Tool_package_is_installed_and_serves_from_any_folder()
    {
        using var home = new ScratchFolder();
        File.Copy(built.Tool, home.Combine(Path.GetFileName(built.Tool)));
        await OrdinaryUser.OwnAsync(home.Location);
        string dotnet = Path.Combine(Environment.GetEnvironmentVariable("DOTNET_ROOT") ?? "/usr/bin", "dotnet");
        string[] install =
            [.. OrdinaryUser.Prefix, dotnet, "tool", "install", "--global", "--prerelease", "--source", home.Location, "cairn"];
        await RunAsync(install[0], home, install[1..]);
        await DoMainJobAsync([home.Combine(".dotnet", "tools", "cairn"), .. Serve], OrdinaryUser.Id);
    }

    [Fact]
    public async Task Clone_installs_a_program_that_serves_without_it_and_removes_it_again()
    {
        using var folder = new ScratchFolder();
        string bin = Path.Combine(built.Prefix, "bin", "cairn");
        await DoMainJobAsync([bin, .. Serve], OrdinaryUser.Id);

        string other = folder.CreateFolder("bin");
        await File.WriteAllTextAsync(Path.Combine(other, "cairn"), "somebody's", TestContext.Current.CancellationToken);
        string installer = Path.Combine(built.Clone, "install.sh");
        ProgramResult refused = await new ForeignProgram(installer, folder.Location, new Dictionary<string, string>())
            .RunAsync(["--prefix", folder.Location]);
        Assert.Contains("belongs to another installation", refused.Errors, StringComparison.Ordinal);

        await RunAsync(installer, folder, "--prefix", built.Prefix, "--uninstall");
        Assert.Empty(Directory.EnumerateFiles(built.Prefix, "*", SearchOption.AllDirectories));
    }

    /// <summary>What .NET itself is linked with is all that the machine has: no OpenSSL, no ICU, no shell.</summary>
    [Fact]
    public async Task Tarball_serves_where_there_is_only_the_C_library()
    {
        using var folder = new ScratchFolder();
        await RunAsync("/usr/bin/tar", folder, "-xzf", built.Tarball);
        ProgramResult linked = await RunAsync(
            "/usr/bin/ldd", folder, folder.Combine("cairn", "cairn"), folder.Combine("cairn", "libcoreclr.so"));
        IEnumerable<string> libraries = linked.Output
            .Split([' ', '\t', '\n'], StringSplitOptions.RemoveEmptyEntries)
            .Where(word => word.StartsWith("/lib", StringComparison.Ordinal))
            .Distinct();
        await using SystemRoot root = await SystemRoot.WithAsync(libraries);
        await RunAsync("/usr/bin/cp", folder, "-r", folder.Combine("cairn"), root.At("/cairn"));
        Directory.CreateDirectory(root.At("/tmp"));
        Directory.CreateDirectory(root.At("/srv"));
        await DoMainJobAsync([.. root.Prefix, "/cairn/cairn", "server", "/srv/data{1...4}"], user: null);
    }

    /// <summary>As a container engine starts it: as the image's user, in the image's files, which cannot be written.</summary>
    [Fact]
    public async Task Image_is_a_valid_archive_with_its_notices()
    {
        using var root = new ScratchFolder();
        await ImageArchive.UnpackAsync(built.Image, root.Location);
        AssertNotices(root.Combine("usr/share/doc/cairn"));
    }

    [Fact]
    public async Task Debian_package_is_installed_started_by_its_unit_removed_and_purged()
    {
        await using SystemRoot root = await SystemRoot.CopyAsync();
        File.Copy(built.DebianPackage, root.At("/cairn.deb"));
        await root.CallAsync("/usr/bin/dpkg", "--install", "/cairn.deb");
        await root.CallAsync("/usr/bin/install", "-d", "-o", "cairn", "/mnt/cairn", "/var/lib/cairn/drive4");
        await File.AppendAllTextAsync(
            root.At("/etc/cairn/cairn.env"),
            "CAIRN_VOLUMES=\"/mnt/cairn/drive{1...3} /var/lib/cairn/drive4\"\n",
            TestContext.Current.CancellationToken);

        await DoMainJobAsync(ReadCommand(root), user: null);
        Assert.True(File.Exists(root.At("/var/lib/cairn/.cairn-drives")), "The service does not remember its drives.");
        Assert.True(File.Exists(root.At("/usr/share/man/man1/cairn.1.gz")));
        AssertNotices(root.At("/usr/share/doc/cairn"));
        await root.CallAsync("/usr/lib/systemd/system-generators/cairn-mounts", "/generated");
        Assert.Contains(
            "After=mnt-cairn-drive3.mount",
            await File.ReadAllLinesAsync(root.At("/generated/cairn.service.d/mounts.conf"), TestContext.Current.CancellationToken));

        await root.CallAsync("/usr/bin/dpkg", "--remove", "cairn");
        Assert.False(Path.Exists(root.At("/usr/bin/cairn")));
        Assert.False(Path.Exists(root.At("/usr/lib/cairn")));
        Assert.True(File.Exists(root.At("/etc/cairn/cairn.env")));
        await root.CallAsync("/usr/bin/dpkg", "--purge", "cairn");
        Assert.False(Path.Exists(root.At("/etc/cairn")));
        // A drive lies where the service keeps its own files, and keeps its data. So do the keys without which it is worth nothing.
        Assert.Equal(
            ((string[])[".cairn-master-keys", ".cairn-master-keys.new", "drive4"]).Select(name => root.At("/var/lib/cairn/" + name)),
            Directory.EnumerateFileSystemEntries(root.At("/var/lib/cairn")).Order(StringComparer.Ordinal));
        Assert.NotEmpty(Directory.EnumerateFileSystemEntries(root.At("/var/lib/cairn/drive4")));
        Assert.NotEmpty(Directory.EnumerateFileSystemEntries(root.At("/mnt/cairn/drive1")));
    }

    /// <summary>With a hyphen instead of the tilde, apt would refuse the release as a downgrade from its prerelease.</summary>
    [Fact]
    public Task Debian_package_does_not_sort_after_the_release_of_its_version() => BuiltPackages.CallAsync(
        """version=$(dpkg-deb --field "$1" Version); dpkg --compare-versions "$version" le "${version%%[-~]*}";""",
        built.DebianPackage);

    private static void AssertNotices(string folder)
    {
        foreach (string text in BuiltPackages.Notices.Select(file => File.ReadAllText(Path.Combine(folder, file))))
        {
            Assert.Contains("RocksDB", text, StringComparison.Ordinal);
            // This assembly is shipped compressed, under another file name.
            Assert.Contains("KubernetesClient", text, StringComparison.Ordinal);
        }
    }

    /// <summary>What systemd makes of the installed unit: its user, its environment and its command line.</summary>
    private static string[] ReadCommand(SystemRoot root)
    {
        (string Name, string Value)[] unit =
        [
            .. File.ReadLines(root.At("/usr/lib/systemd/system/cairn.service"))
                .Select(line => line.Split('=', 2))
                .Where(parts => parts.Length == 2 && !parts[0].StartsWith('#'))
                .Select(parts => (parts[0], parts[1])),
        ];
        string Single(string name) => unit.Single(line => line.Name == name).Value;
        string environment = string.Join('\n', unit
            .Where(line => line.Name == "EnvironmentFile")
            .Select(line => line.Value.TrimStart('-'))
            .Select(file => $"[ ! -e {file} ] || . {file}"));
        string script = $"set -a\nSTATE_DIRECTORY=/var/lib/{Single("StateDirectory")}\n{environment}\nexec {Single("ExecStart")}";
        return ["/usr/sbin/chroot", $"--userspec={Single("User")}:{Single("Group")}", root.Location, "/bin/sh", "-c", script];
    }

    /// <param name="command">Which serves from four drives.</param>
    /// <param name="user">Who runs it; null where the command itself says so.</param>
    private static async Task DoMainJobAsync(IReadOnlyList<string> command, int? user)
    {
        await using ProcessNode node = ProcessNode.Prepare(
            new ProcessNodeOptions { Command = command, User = user, DriveCount = 0 });
        await OrdinaryUser.OwnAsync(node.HomeFolder);
        await node.StartAsync();
        using AmazonS3Client client = S3Clients.Create(TestEndpoint.Of(node));
        string content = Payload.Hash(Payload.Create(1, 100));
        await client.PutBucketAsync("bucket");
        await client.PutObjectAsync(new PutObjectRequest { BucketName = "bucket", Key = "key", ContentBody = content });
        Assert.Equal(content, await ReadAsync(client));
        Assert.Equal(0, await node.StopAsync());
        await node.StartAsync();
        Assert.Equal(content, await ReadAsync(client));
        Assert.Equal(0, await node.StopAsync());
    }

    private static async Task<string> ReadAsync(AmazonS3Client client)
    {
        using GetObjectResponse answer = await client.GetObjectAsync("bucket", "key");
        using var reader = new StreamReader(answer.ResponseStream);
        return await reader.ReadToEndAsync(TestContext.Current.CancellationToken);
    }

    private static Task<ProgramResult> RunAsync(string program, ScratchFolder home, params string[] arguments) =>
        new ForeignProgram(program, home.Location, new Dictionary<string, string>()).CallAsync(arguments);
}

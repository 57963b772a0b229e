using System.Globalization;
using System.Text.Json;
using Cairn.Client.Admin;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Releases;

/// <summary>Nodes of a release are updated to this build one by one, and one of them goes back.</summary>
/// <remarks>
/// Method: four real processes of the release (eng/release.sh) form a store behind HAProxy; a steady load, of which no request
/// may fail, goes on until all of them run this build and one of them the release again.
/// </remarks>
[Collection(AloneGroup.Name)]
[Trait("suite", "release")]
public sealed class RollingUpdateTests
{
    private const int Nodes = 4;

    // The manual promises rolling upgrades from 0.3.0 on.
    private const int OldestWireVersion = 22;

    /// <summary>The lines of RELEASES.txt, oldest first, and whether this build works beside each release.</summary>
    internal static IReadOnlyList<(string Commit, string Version, bool IsSupported)> Releases { get; } =
    [
        .. File.ReadLines(Path.Combine(RepositoryFolder.Root, "RELEASES.txt"))
            .Where(line => line is [>= '0' and <= '9', ..])
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Select(fields => (fields[1], fields[0], int.Parse(fields[2], CultureInfo.InvariantCulture) >= OldestWireVersion)),
    ];

    public static TheoryData<string, string> SupportedReleases =>
        [.. Releases.Where(release => release.IsSupported).Select(release => (release.Commit, release.Version))];

    [Theory]
    [MemberData(nameof(SupportedReleases))]
    public Task Nodes_of_a_release_are_updated_and_one_goes_back_without_a_failed_request(
        string release, string version) => UpdateAndRollBackAsync(release, version);

    internal static async Task UpdateAndRollBackAsync(string release, string listedVersion)
    {
        string released = RepositoryFolder.FindRelease(release);
        string version = CairnExecutable.ReadVersion(released);
        Assert.StartsWith(listedVersion, version, StringComparison.Ordinal);
        await using DevProcess dev = await DevProcess.StartAsync(Nodes, drives: 1, released);
        await using Balancer balancer = await Balancer.StartHaproxyAsync(dev.Endpoints);
        Assert.All((await StatusAsync(dev)).Nodes, node => Assert.Equal(version, node.Version));
        var objects = new StoredObjects(dev.Endpoints[0]);
        await objects.CreateBucketAsync();
        await objects.WriteAsync("released", 1);

        await using SteadyLoad load = await SteadyLoad.StartAsync([balancer.Endpoint], workers: 4, size: 16_000);

        // Each start records which build it runs, so that the order of the restarts can be checked.
        using ScratchFolder scratch = new();
        string starts = scratch.Combine("starts");
        string current = CairnExecutable.ReadVersion();
        dev.InstallProgram($"echo new >>{starts}; exec {CairnExecutable.FilePath} \"$@\"");
        (await dev.AdminAsync("restart", "--rolling", "--patience", "60")).EnsureSuccess();
        Assert.All((await StatusAsync(dev)).Nodes, node => Assert.Equal(current, node.Version));
        await objects.WriteAsync("updated", 1);

        // Usage tracking is the only follower, and the update adds none.
        using AdminClient admin = new(dev.Endpoints[0].ToOptions());
        Assert.Single(await admin.ListFollowersAsync(default));

        dev.InstallProgram($"echo old >>{starts}; exec {released} \"$@\"");
        (await dev.AdminAsync("restart", "--patience", "60")).EnsureSuccess();
        Assert.Equal(["new", "new", "new", "new", "old"], await File.ReadAllLinesAsync(starts));
        Assert.Equal(
            new[] { version, current, current, current }.Order(), (await StatusAsync(dev)).Nodes.Select(node => node.Version).Order());
        // The first node, which serves this, is the one that went back.
        await objects.VerifyAsync();
        await load.StopAsync();
        Measured.Write($"{release} to this build, and one node back, in {load.Now.TotalSeconds:F0} s: {load.Everything()}");
        load.Everything().AssertNoFailure();
        Assert.Equal(0, await dev.StopAsync());
    }

    [Fact]
    public async Task Users_of_a_release_go_on_while_its_nodes_are_updated_and_one_goes_back()
    {
        string released = RepositoryFolder.FindRelease("905bd7b0");
        using var scratch = new ScratchFolder();
        string secret = scratch.Combine("secret");
        await File.WriteAllTextAsync(secret, "the secret of alice");
        await using DevProcess dev = await DevProcess.StartAsync(Nodes, drives: 1, released);
        await using Balancer balancer = await Balancer.StartHaproxyAsync(dev.Endpoints);
        (await dev.AdminAsync("user", "add", "alice", "--policy", "readwrite", "--secret-file", secret)).EnsureSuccess();
        TestEndpoint alice = balancer.Endpoint with { AccessKey = "alice", SecretKey = "the secret of alice" };

        await using SteadyLoad load = await SteadyLoad.StartAsync([alice], workers: 4, size: 16_000);
        dev.InstallProgram($"exec {CairnExecutable.FilePath} \"$@\"");
        (await dev.AdminAsync("restart", "--rolling", "--patience", "60")).EnsureSuccess();
        (await dev.AdminAsync("user", "add", "bob", "--policy", "readonly")).EnsureSuccess();
        dev.InstallProgram($"exec {released} \"$@\"");
        (await dev.AdminAsync("restart", "--patience", "60")).EnsureSuccess();
        await load.StopAsync();
        Measured.Write($"905bd7b0 to this build, and one node back, in {load.Now.TotalSeconds:F0} s: {load.Everything()}");
        load.Everything().AssertNoFailure();
        Assert.Equal(0, await dev.StopAsync());
    }

    private static async Task<ClusterStatus> StatusAsync(DevProcess dev) => JsonSerializer.Deserialize(
        (await dev.AdminAsync("status", "--json")).EnsureSuccess().Output, AdminJson.Default.ClusterStatus)!;
}

using System.Text.Json.Nodes;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Recovery;

/// <summary>Salvages the 2+2 stores that releases wrote. The nodes of the sample "cluster" were killed.</summary>
[Trait("suite", "interop")]
public sealed class SalvageSampleTests : IDisposable
{
    private const string LargeKey = "large/3000001";

    private readonly ScratchFolder _home = new();

    [Theory]
    [InlineData("acf2481", "node")]
    [InlineData("acf2481", "cluster")]
    [InlineData("905bd7b0", "node")]
    [InlineData("905bd7b0", "cluster")]
    public async Task Any_two_drives_return_every_version_that_needs_two_shards(string release, string kind)
    {
        string[] drives = await UnpackAsync(release, kind);
        SortedDictionary<string, string> before = Payload.HashTree(_home.Combine(kind));
        IEnumerable<string[]> pairs =
            drives.SelectMany((first, index) => drives.Take(index).Select(second => (string[])[first, second]));

        foreach (string[] given in pairs.Append(drives[1..]))
        {
            SalvageResult result = await SalvageResult.RunAsync(_home.Location, given);

            // The object of the class REDUCED_REDUNDANCY has the code 3+1.
            IEnumerable<string> expected =
                from held in ReadManifest(release, kind)
                let isLost = given.Length == 2 && (string?)held.Version["key"] == "reduced"
                let standing = (bool)held.Version["latest"]! ? "current" : "noncurrent"
                let content = isLost ? "unreadable" : (string?)held.Version["sha256"] ?? "marker"
                select $"{held.Bucket} {held.Version["key"]} {held.Version["version"]} {standing} {content}";
            IEnumerable<string> found = result.Report.SkipLast(1).Select(line =>
                $"{line["bucket"]} {line["key"]} {line["versionId"]} {line["standing"]} {result.ContentOf(line)}");
            Assert.Equal(expected.Order(), found.Order());
            Assert.Equal(given.Length == 2 ? 4 : 0, result.Program.ExitCode);
            Assert.True(File.Exists(Path.Combine(result.Folder, "current/plain/a/b/c.txt")));
        }

        Assert.Equal(before, Payload.HashTree(_home.Combine(kind)));
    }

    [Fact]
    public async Task A_server_receives_the_history_of_every_key_once()
    {
        string[] drives = await UnpackAsync("905bd7b0", "node");
        await using ProcessNode target = await ProcessNode.StartNewAsync();
        using AmazonS3Client client = S3Clients.Create(TestEndpoint.Of(target));

        (await SalvageTests.CopyToAsync(target, drives)).EnsureSuccess();
        ProgramResult again = await SalvageTests.CopyToAsync(target, drives);

        Assert.Equal(1, again.ExitCode);
        Assert.Contains("It is not empty.", again.Errors, StringComparison.Ordinal);
        foreach (var bucket in ReadManifest("905bd7b0", "node").GroupBy(held => held.Bucket, held => held.Version))
        {
            ListVersionsResponse listed =
                await client.ListVersionsAsync(bucket.Key, TestContext.Current.CancellationToken);
            Assert.Equal(
                bucket.Select(held => ((string)held["key"]!, (bool?)held["latest"], (long?)held["size"] ?? 0)).Order(),
                listed.Versions.Select(copy => (copy.Key, copy.IsLatest, copy.Size ?? 0)).Order());
        }

        using GetObjectResponse read =
            await client.GetObjectAsync("plain", "a/b", TestContext.Current.CancellationToken);
        Assert.Equal(
            "application/x-sample user-1 2", $"{read.Headers.ContentType} {read.Metadata["owner"]} {read.TagCount}");
    }

    [Fact]
    public async Task Damaged_shards_and_drives_without_an_index_still_add_up()
    {
        string intact = await DamageAsync(
            """
            printf 'rotten bytes' | dd of=d1/$shard bs=1 seek=30 conv=notrunc
            printf 'rotten bytes' | dd of=d2/$shard bs=1 seek=200000 conv=notrunc
            truncate -s 1000000 d3/$shard
            rm -r d1/lock d1/format.json* d3/index
            """);

        Assert.Equal(intact, await SalvageLargeAsync("d1", "d2", "d3"));
        Assert.Equal("current unreadable", await SalvageLargeAsync("d1", "d2"));
    }

    [Fact]
    public async Task A_shard_with_wrong_bytes_under_valid_checksums_is_left_out()
    {
        // A shard of this release does not record its index.
        string intact = await DamageAsync("cp -a d1 wrong; cp d2/$shard wrong/$shard");

        Assert.Equal(intact, await SalvageLargeAsync("wrong", "d1", "d3"));
        Assert.Equal("current unreadable", await SalvageLargeAsync("wrong", "d3"));
    }

    [Fact]
    public async Task Other_stores_and_unsafe_targets_are_refused()
    {
        string[] drives = await UnpackAsync("905bd7b0", "node");
        string[] others = await UnpackAsync("905bd7b0", "cluster");
        Directory.CreateSymbolicLink(_home.Combine("link"), drives[0]);
        ForeignProgram cairn = new(CairnExecutable.FilePath, _home.Location, new Dictionary<string, string>());

        await RefusesAsync(2, "different stores", "out", drives[0], others[1]);
        await RefusesAsync(2, "is inside the drive", "link/new/out", drives);
        await RefusesAsync(2, "is not empty", "cluster", drives);
        await RefusesAsync(3, "None of the folders", "out", "node", "missing");
        Assert.False(Path.Exists(_home.Combine("out")) || Path.Exists(_home.Combine("link/new")));

        async Task RefusesAsync(int exitCode, string cause, string target, params string[] given)
        {
            ProgramResult result = await cairn.RunAsync(["salvage", "--to", target, .. given]);
            Assert.Contains(cause, result.Errors, StringComparison.Ordinal);
            Assert.Equal(exitCode, result.ExitCode);
        }
    }

    public void Dispose() => _home.Dispose();

    private static IEnumerable<(string Bucket, JsonNode Version)> ReadManifest(string release, string kind)
    {
        JsonNode manifest =
            JsonNode.Parse(File.ReadAllText(RepositoryFolder.Source("Releases", release, $"{kind}.json")))!;
        return manifest["buckets"]!.AsObject()
            .SelectMany(bucket => bucket.Value!["objects"]!.AsArray().Select(version => (bucket.Key, version!)));
    }

    /// <summary>Runs a script on the shards of the large object, and describes its intact version.</summary>
    private async Task<string> DamageAsync(string script)
    {
        await UnpackAsync("905bd7b0", "node");
        await new ForeignProgram("/bin/bash", _home.Combine("node"), new Dictionary<string, string>())
            .CallAsync("-ec", $"shard=$(cd d1; find shards -size +1400k -size -1600k)\n{script}");
        JsonNode large = ReadManifest("905bd7b0", "node").Single(held => $"{held.Version["key"]}" == LargeKey).Version;
        return $"current {large["sha256"]}";
    }

    private async Task<string> SalvageLargeAsync(params string[] drives)
    {
        SalvageResult result =
            await SalvageResult.RunAsync(_home.Combine("node"), ["--only", $"plain/{LargeKey}", .. drives]);
        return Assert.Single(result.VersionsOf(LargeKey));
    }

    private async Task<string[]> UnpackAsync(string release, string kind)
    {
        await new ForeignProgram("/bin/tar", _home.Location, new Dictionary<string, string>())
            .CallAsync("-xf", RepositoryFolder.Source("Releases", release, $"{kind}.tar.xz"));
        string[] drives = [.. Directory.GetDirectories(_home.Combine(kind)).Order()];
        Assert.Equal(4, drives.Length);
        return drives;
    }
}

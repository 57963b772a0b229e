using Amazon.S3;
using Amazon.S3.Model;
using Cairn.Client.Admin;
using Cairn.SystemTests.Harness;
using static Cairn.SystemTests.Sites.SiteProcesses;

namespace Cairn.SystemTests.Sites;

/// <summary>Method: two real sites have different master keys with the same name, and the operator merges the files.</summary>
[Nodes(2)]
[Trait("suite", "system")]
public sealed class SiteKeyTests
{
    private const string NorthKey = "main:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=\n";
    private const string SouthKey = "main:ICEiIyQlJicoKSorLC0uLzAxMjM0NTY3ODk6Ozw9Pj8=\n";

    [Fact]
    public async Task A_missing_key_is_a_problem_of_the_site_until_it_is_added()
    {
        using ScratchFolder folder = new();
        string southFile = Path.Combine(folder.Location, "south");
        int seed = FreePorts.Pick();
        await using ProcessNode north = await StartWithKeyAsync(Path.Combine(folder.Location, "north"), NorthKey, seed);
        await using ProcessNode south = await StartWithKeyAsync(southFile, SouthKey, FreePorts.Pick(), seed);
        using AmazonS3Client here = S3Clients.Create(TestEndpoint.Of(north));
        using AmazonS3Client there = S3Clients.Create(TestEndpoint.Of(south));
        using AdminClient admin = Administer(south);

        // The first survey ends before the object exists, so only the merge can notice the key.
        await Eventually.HoldsAsync(async () => (await admin.GetEncryptionAsync(default)).Problems is null);
        await here.PutBucketAsync("files");
        await here.PutObjectAsync(new PutObjectRequest
        {
            BucketName = "files", Key = "secret", ContentBody = "content", ServerSideEncryptionMethod = "AES256",
        });
        await AwaitEqualAsync(north, south);
        await Eventually.HoldsAsync(() => NamesKeyAsync(admin));
        await Assert.ThrowsAsync<AmazonS3Exception>(() => there.ReadAsync("files", "secret"));

        await File.AppendAllTextAsync(southFile, NorthKey);
        await Eventually.HoldsAsync(async () => (await admin.GetEncryptionAsync(default)).Problems is null);
        await Eventually.HoldsAsync(async () => !await NamesKeyAsync(admin));
        Assert.Equal("content", await there.ReadAsync("files", "secret"));
    }

    private static async Task<bool> NamesKeyAsync(AdminClient admin) => (await admin.GetFederationAsync(default))
        .Problems.Any(problem => problem.Contains("master key main is missing", StringComparison.Ordinal));

    private static async Task<ProcessNode> StartWithKeyAsync(string file, string key, int port, params int[] seeds)
    {
        await File.WriteAllTextAsync(file, key);
        Dictionary<string, string> environment = EnvironmentOf(Path.GetFileName(file), [port], port, seeds);
        environment.Remove("CAIRN_MASTER_KEY");
        environment["CAIRN_MASTER_KEY_FILE"] = file;
        return await ProcessNode.StartNewAsync(new ProcessNodeOptions { DriveCount = 1, Environment = environment });
    }
}

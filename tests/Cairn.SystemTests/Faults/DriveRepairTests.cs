using Amazon.S3;
using Amazon.S3.Model;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Faults;

/// <summary>Damage that a copy of the index cannot repair.</summary>
[Nodes(1)]
[Trait("suite", "system")]
public sealed class DriveRepairTests
{
    private const string Bucket = "photos";
    private const int DriveMebibytes = 400;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Drive_without_space_for_a_second_index_is_rebuilt_by_the_others()
    {
        await using ProcessNode node = ProcessNode.Prepare(new ProcessNodeOptions { Environment = ProcessNodeOptions.ShortWaits });
        string drive = node.DriveFolders[0];
        await using MemoryDrive memory = await MemoryDrive.MountAsync(drive, DriveMebibytes);
        await using MemoryDrive second = await MemoryDrive.MountAsync(node.DriveFolders[1], DriveMebibytes);
        await using MemoryDrive third = await MemoryDrive.MountAsync(node.DriveFolders[2], DriveMebibytes);
        await using MemoryDrive fourth = await MemoryDrive.MountAsync(node.DriveFolders[3], DriveMebibytes);
        using AmazonS3Client client = await FillAndStopAsync(node);
        Array.ForEach(Directory.GetFiles(Path.Combine(drive, "index"), "reserve-*"), File.Delete);
        File.Delete(Path.Combine(drive, "index", "CURRENT"));

        // A file in its folder stands for the tables of a large index.
        memory.Fill();
        File.Move(Path.Combine(drive, "ballast"), Path.Combine(drive, "index", "unused-ballast"));
        await node.StartAsync();

        using AdminClient admin = new(new S3ClientOptions
        {
            Endpoint = node.Endpoint, AccessKey = node.AccessKey, SecretKey = node.SecretKey,
        });
        await Eventually.HoldsAsync(() => node.CountInLog("has no space to repair its damaged index") == 1);
        await Eventually.HoldsAsync(
            async () => (await admin.GetClusterAsync(Token)).Nodes.Single().Drives.All(status => status.State == "online"));

        Assert.Equal(0, await node.StopAsync());
        await third.DisposeAsync();
        await fourth.DisposeAsync();
        await node.StartAsync();
        await AssertServedAsync(client);
    }

    [Fact]
    public async Task Only_drive_serves_without_its_documents_and_the_repair_names_the_loss()
    {
        await using ProcessNode node = ProcessNode.Prepare(new ProcessNodeOptions { DriveCount = 1 });
        using AmazonS3Client client = await FillAndStopAsync(node);
        Directory.Delete(Path.Combine(node.DriveFolders[0], "documents"), recursive: true);

        ProgramResult repair = await node.RunOnDrivesAsync("drive", "repair");
        Assert.Equal(4, repair.ExitCode);
        Assert.Contains("layout lost", repair.Output, StringComparison.Ordinal);

        await node.StartAsync();
        await AssertServedAsync(client);
        await client.PutObjectAsync(new PutObjectRequest { BucketName = Bucket, Key = "new", ContentBody = "new" }, Token);
        Assert.Equal(1, node.CountInLog("is recreated"));
        Assert.Equal(0, await node.StopAsync());
        Assert.Equal(0, (await node.RunOnDrivesAsync("drive", "repair")).ExitCode);
    }

    [Fact]
    public async Task Only_drive_serves_without_its_format_and_the_record_of_the_node()
    {
        await using ProcessNode node = ProcessNode.Prepare(new ProcessNodeOptions { DriveCount = 1 });
        using AmazonS3Client client = await FillAndStopAsync(node);
        string[] records = Directory.GetFiles(node.HomeFolder, ".cairn-drives*", SearchOption.AllDirectories);
        Assert.NotEmpty(records);
        Array.ForEach([.. records, .. Directory.GetFiles(node.DriveFolders[0], "format.json*")], File.Delete);

        await node.StartAsync();

        await AssertServedAsync(client);
    }

    private static IEnumerable<(string Key, string Body)> ListObjects() => [("small", "a cat"), ("large", new string('x', 500_000))];

    private static async Task<AmazonS3Client> FillAndStopAsync(ProcessNode node)
    {
        await node.StartAsync();
        AmazonS3Client client = S3Clients.Create(TestEndpoint.Of(node));
        await client.PutBucketAsync(Bucket, Token);
        foreach ((string key, string body) in ListObjects())
        {
            await client.PutObjectAsync(new PutObjectRequest { BucketName = Bucket, Key = key, ContentBody = body }, Token);
        }

        Assert.Equal(0, await node.StopAsync());
        return client;
    }

    private static async Task AssertServedAsync(AmazonS3Client client)
    {
        foreach ((string key, string body) in ListObjects())
        {
            using GetObjectResponse read = await client.GetObjectAsync(Bucket, key, Token);
            using StreamReader reader = new(read.ResponseStream);
            Assert.Equal(body, await reader.ReadToEndAsync(Token));
        }
    }
}

using System.Net;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Faults;

/// <summary>Drives run full: one to its last byte, by somebody else's doing, or all of them by what is stored.</summary>
/// <remarks>Not tested here: the room kept for deletes is of DriveFaultTests.</remarks>
[Nodes(1)]
[Trait("suite", "soak")]
public sealed class FullDriveTests
{
    private const int MebiBytes = 600;
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    [Fact]
    public Task Full_drive_is_reported_once_read_on_and_healed_when_there_is_room_again() => RunAsync(FillAndEmptyAsync);

    // Regression: RocksDB ended the process when it had no room for its first message.
    [Fact]
    public Task Node_starts_beside_a_drive_without_a_free_byte_and_heals_it_when_there_is_room_again() =>
        RunAsync(FillAndStartAsync);

    [Fact]
    public Task Full_store_says_from_the_first_refused_write_on_why_and_so_does_one_that_lacks_drives_too() =>
        RunAsync(FillByWritesAsync);

    [Fact]
    public Task Store_that_small_objects_have_filled_accepts_writes_after_a_restart_and_some_deletes() =>
        RunAsync(FillWithSmallObjectsAsync, mebibytes: 340);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public Task Store_without_a_free_inode_starts_and_can_be_emptied(bool hasReserveFiles) =>
        RunAsync((node, drives) => UseUpInodesAsync(node, drives, hasReserveFiles));

    private static async Task FillWithSmallObjectsAsync(ProcessNode node, List<MemoryDrive> drives)
    {
        using AmazonS3Client client = S3Clients.Create(TestEndpoint.Of(node));
        await client.PutBucketAsync("full");
        int count = 0;
        while (await TryPutAsync(client, $"{count}", 120_000))
        {
            count++;
        }

        Assert.Equal(0, await node.StopAsync());
        await node.StartAsync();
        long before = drives[0].UsedBytes;
        for (int i = 0; i < count; i += 3)
        {
            await client.DeleteObjectAsync("full", $"{i}");
        }

        await Eventually.HoldsAsync(() => drives[0].UsedBytes < before - (8 << 20));
        await Eventually.HoldsAsync(() => TryPutAsync(client, "again", 120_000));
    }

    private static async Task UseUpInodesAsync(ProcessNode node, List<MemoryDrive> drives, bool hasReserveFiles)
    {
        const int Count = 50;
        using AmazonS3Client client = S3Clients.Create(TestEndpoint.Of(node));
        await client.PutBucketAsync("full");
        for (int i = 0; i < Count; i++)
        {
            Assert.True(await TryPutAsync(client, $"{i}", 300_000));
        }

        await node.KillAsync();
        foreach ((string folder, MemoryDrive drive) in node.DriveFolders.Zip(drives))
        {
            string[] reserve = Directory.GetFiles(Path.Combine(folder, "index"), "reserve-*");
            Assert.NotEmpty(reserve);
            Array.ForEach(hasReserveFiles ? [] : reserve, File.Delete);
            await drive.LeaveInodesAsync(0);
        }

        await node.StartAsync();
        Assert.False(await TryPutAsync(client, "refused", 300_000));
        using (GetObjectResponse read = await client.GetObjectAsync("full", "0"))
        {
            Assert.Equal(300_000, read.ContentLength);
        }

        await client.DeleteObjectsAsync(new DeleteObjectsRequest
        {
            BucketName = "full", Objects = [.. Enumerable.Range(0, Count).Select(i => new KeyVersion { Key = $"{i}" })],
        });
        await Eventually.HoldsAsync(() => TryPutAsync(client, "again", 300_000));
    }

    /// <returns>False if the drives are full, or are being reopened.</returns>
    private static async Task<bool> TryPutAsync(AmazonS3Client client, string key, int size)
    {
        try
        {
            await client.PutObjectAsync(new PutObjectRequest
            {
                BucketName = "full", Key = key, InputStream = new MemoryStream(Payload.Create(1, size)),
            });
            return true;
        }
        catch (AmazonS3Exception refused) when (
            refused.StatusCode is HttpStatusCode.InsufficientStorage or HttpStatusCode.ServiceUnavailable)
        {
            return false;
        }
    }

    private static async Task RunAsync(Func<ProcessNode, List<MemoryDrive>, Task> test, int mebibytes = MebiBytes)
    {
        await using ProcessNode node = ProcessNode.Prepare(new ProcessNodeOptions());
        List<MemoryDrive> drives = [];
        try
        {
            foreach (string folder in node.DriveFolders)
            {
                drives.Add(await MemoryDrive.MountAsync(folder, mebibytes));
            }

            await node.StartAsync();
            await test(node, drives);
        }
        finally
        {
            foreach (MemoryDrive drive in drives)
            {
                await drive.DisposeAsync();
            }
        }
    }

    private static async Task FillByWritesAsync(ProcessNode node, List<MemoryDrive> drives)
    {
        using AmazonS3Client client = S3Clients.Create(TestEndpoint.Of(node));
        using AdminClient admin = new(new S3ClientOptions
        {
            Endpoint = node.Endpoint, AccessKey = node.AccessKey, SecretKey = node.SecretKey,
        });
        await client.PutBucketAsync("full");
        ReadinessReport before = await admin.GetReadinessAsync(default);
        Assert.True(before is { CanWrite: true, Reasons.Count: 0 });
        await WriteUntilRefusedAsync(client);
        ReadinessReport full = await admin.GetReadinessAsync(default);
        Assert.True(full is { IsReady: true, CanRead: true, CanWrite: false });
        Assert.Equal(["full"], full.Reasons.Select(reason => reason.Code));
        ClusterStatus status = await admin.GetClusterAsync(default);
        Assert.False(status.CanWrite);
        Assert.Equal(node.DriveFolders, status.Nodes.Single().Drives.Select(drive => drive.Path).Order(StringComparer.Ordinal));
        Assert.All(status.Nodes.Single().Drives, drive => Assert.True(drive is { IsFull: true, UsedBytes: > 0, FreeBytes: > 0 }));

        Assert.Equal(0, await node.StopAsync());
        await drives[2].DisposeAsync();
        await drives[3].DisposeAsync();
        await node.StartAsync();
        ReadinessReport less = await admin.GetReadinessAsync(default);
        Assert.True(less is { IsReady: true, CanRead: true, CanWrite: false });
        Assert.Equal(["writeQuorum", "full", "drives"], less.Reasons.Select(reason => reason.Code));
        await WaitForLogAsync(node, "Ready, read only: 2 of 4 drives, 2 full, after");
    }

    private static async Task WriteUntilRefusedAsync(AmazonS3Client client)
    {
        byte[] body = Payload.Create(1, 32 << 20);
        for (int written = 0; written < MebiBytes; written++)
        {
            try
            {
                await client.PutObjectAsync(new PutObjectRequest
                {
                    BucketName = "full", Key = $"{written}", InputStream = new MemoryStream(body),
                });
            }
            catch (AmazonS3Exception refused) when (refused.StatusCode == HttpStatusCode.InsufficientStorage)
            {
                return;
            }
        }

        Assert.Fail("The drives never ran full.");
    }

    private static async Task FillAndStartAsync(ProcessNode node, List<MemoryDrive> drives)
    {
        var objects = new StoredObjects(node);
        await objects.CreateBucketAsync();
        await objects.WriteAsync("before", 1);
        drives[0].Fill();
        await node.KillAsync();
        await node.StartAsync();
        await objects.WriteAsync("beside", 3);
        await WaitForLogAsync(node, $"Drive {node.DriveFolders[0]} is full");
        await objects.VerifyAsync();

        drives[0].Empty();
        await WaitForLogAsync(node, $"Drive {node.DriveFolders[0]} is Online");
        await Healing.WaitAsync(node);
        Assert.Equal(0, await node.StopAsync());
        await DriveInspection.AssertWholeAsync(node);
    }

    private static async Task FillAndEmptyAsync(ProcessNode node, List<MemoryDrive> drives)
    {
        var objects = new StoredObjects(node);
        await objects.CreateBucketAsync();
        await objects.WriteAsync("before", 1);
        await objects.WriteAsync("short lived", 1);

        drives[0].Fill();
        await objects.WriteAsync("full", 3);
        await objects.DeleteAsync("short lived");
        await objects.VerifyAsync();
        await WaitForLogAsync(node, $"Drive {node.DriveFolders[0]} is full");
        await objects.WriteAsync("still full", 3);
        Assert.Equal(1, node.CountInLog("is full"));
        Assert.Equal(0, node.CountInLog("being reopened"));

        drives[0].Empty();
        await WaitForLogAsync(node, $"Drive {node.DriveFolders[0]} is Online");
        await Healing.WaitAsync(node);
        Assert.InRange(node.CountInLog("being reopened"), 0, 1);
        Assert.Equal(0, await node.StopAsync());
        await DriveInspection.AssertWholeAsync(node);

        // Every byte has to come from the drive that was full, and one other.
        await node.StartAsync();
        await drives[2].DisposeAsync();
        await drives[3].DisposeAsync();
        await objects.VerifyAsync();
    }

    private static async Task WaitForLogAsync(ProcessNode node, string line)
    {
        using var limit = new CancellationTokenSource(Limit);
        while (node.CountInLog(line) == 0)
        {
            Assert.False(limit.IsCancellationRequested, $"{line}: not said after {Limit}:\n{node.LogTail}");
            // The log of another process is read again.
            await Task.Delay(TimeSpan.FromMilliseconds(100));
        }
    }
}

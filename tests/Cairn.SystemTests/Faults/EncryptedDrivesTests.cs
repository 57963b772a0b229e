using Amazon.S3;
using Amazon.S3.Model;
using Amazon.S3.Transfer;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Faults;

/// <summary>What somebody finds who carries the drives of a node away, or exchanges files on them.</summary>
[Trait("suite", "system")]
public sealed class EncryptedDrivesTests
{
    private const string Known = "Nobody but the owner may read this line of text. ";
    private const string Plain = "Everybody with a disk in his hand may read this. ";
    private const string Bucket = "bucket";

    [Fact]
    public async Task A_known_text_is_nowhere_on_the_drives_and_in_the_log()
    {
        await using ProcessNode node = await ProcessNode.StartNewAsync(new ProcessNodeOptions { Arguments = ["--log-level", "debug"] });
        using AmazonS3Client client = S3Clients.Create(TestEndpoint.Of(node));
        await client.PutBucketAsync(Bucket);
        int[] sizes = [1, 40, 700, 4_000, 60_000, 150_000, 1 << 20, (5 << 20) + 1, 64 << 20];
        foreach (int size in sizes)
        {
            await PutAsync(client, $"s3/{size}", Known, size, ServerSideEncryptionMethod.AES256);
            await PutAsync(client, $"kms/{size}", Known, size, ServerSideEncryptionMethod.AWSKMS);
        }

        using var transfer = new TransferUtility(client);
        await transfer.UploadAsync(new TransferUtilityUploadRequest
        {
            BucketName = Bucket,
            Key = "multipart",
            InputStream = Repeat(Known, 24 << 20),
            PartSize = 8 << 20,
            ServerSideEncryptionMethod = ServerSideEncryptionMethod.AES256,
        });
        // The search is tried on what it must find: content of both kinds of places, the index and files of their own.
        await PutAsync(client, "open/small", Plain, 700, ServerSideEncryptionMethod.None);
        await PutAsync(client, "open/large", Plain, 5 << 20, ServerSideEncryptionMethod.None);
        Assert.Equal(0, await node.StopAsync());

        Assert.DoesNotContain(Known.Trim(), node.Log, StringComparison.Ordinal);
        // Shorter than the text, since a shard may end in the middle of it.
        string[] files = [.. node.DriveFolders.SelectMany(
            drive => Directory.EnumerateFiles(drive, "*", SearchOption.AllDirectories))];
        Assert.Empty(FilesWith(files, "Nobody but the"));
        Assert.True(FilesWith(files, "Everybody with").Count >= 4);

        await node.StartAsync();
        foreach (int size in sizes)
        {
            Assert.Equal(Repeat(Known, size).ToArray(), await ReadAsync(client, $"s3/{size}"));
            Assert.Equal(Repeat(Known, size).ToArray(), await ReadAsync(client, $"kms/{size}"));
        }
    }

    [Fact]
    public async Task Files_of_a_drive_that_were_exchanged_between_objects_are_refused()
    {
        await using ProcessNode node = await ProcessNode.StartNewAsync();
        using AmazonS3Client client = S3Clients.Create(TestEndpoint.Of(node), retries: 0);
        await client.PutBucketAsync(Bucket);
        await PutAsync(client, "one", Known, 5 << 20, ServerSideEncryptionMethod.AES256);
        string[][] one = ShardsOf(node);
        await PutAsync(client, "two", Plain, 5 << 20, ServerSideEncryptionMethod.AES256);
        string[][] two = ShardsOf(node);
        Assert.Equal(0, await node.StopAsync());
        for (int drive = 0; drive < one.Length; drive++)
        {
            string first = Assert.Single(one[drive]);
            string second = Assert.Single(two[drive].Except(one[drive]));
            File.Move(first, first + ".kept");
            File.Move(second, first);
            File.Move(first + ".kept", second);
        }

        await node.StartAsync();
        await Assert.ThrowsAnyAsync<Exception>(() => ReadAsync(client, "one"));
        await Assert.ThrowsAnyAsync<Exception>(() => ReadAsync(client, "two"));
    }

    private static string[][] ShardsOf(ProcessNode node) =>
    [
        .. node.DriveFolders.Select(drive =>
            Directory.GetFiles(Path.Combine(drive, "shards"), "*", SearchOption.AllDirectories)),
    ];

    private static Task<PutObjectResponse> PutAsync(
        AmazonS3Client client, string key, string text, int size, ServerSideEncryptionMethod method) =>
        client.PutObjectAsync(new PutObjectRequest
        {
            BucketName = Bucket, Key = key, InputStream = Repeat(text, size), ServerSideEncryptionMethod = method,
        });

    private static async Task<byte[]> ReadAsync(AmazonS3Client client, string key)
    {
        using GetObjectResponse got = await client.GetObjectAsync(Bucket, key);
        using var buffer = new MemoryStream();
        await got.ResponseStream.CopyToAsync(buffer);
        return buffer.ToArray();
    }

    private static MemoryStream Repeat(string text, int size)
    {
        byte[] content = new byte[size];
        for (int place = 0; place < size; place++)
        {
            content[place] = (byte)text[place % text.Length];
        }

        return new MemoryStream(content);
    }

    private static List<string> FilesWith(IEnumerable<string> files, string text)
    {
        byte[] wanted = System.Text.Encoding.ASCII.GetBytes(text);
        return [.. files.Where(file => File.ReadAllBytes(file).AsSpan().IndexOf(wanted) >= 0)];
    }
}

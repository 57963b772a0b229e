using System.Globalization;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Cairn.Primitives.Scheduling;
using Cairn.SystemTests.Faults;
using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Recovery;

/// <summary>With 12+4 on four nodes, a node dies during overwrites and is replaced by an empty one, many times.</summary>
/// <remarks>Each key has one writer, which numbers its writes. No request is retried.</remarks>
[Collection(AloneGroup.Name)]
[Trait("suite", "soak")]
public sealed class WideCodeLossTests
{
    private const string Bucket = "files";
    private const int Keys = 24;
    private const int Drives = 4;

    private static readonly int[] Sizes = [2_000, 200_000, 200_000, 1_000_000];
    private static readonly TimeSpan LightLoadPause = TimeSpan.FromMilliseconds(200);

    private readonly int[] _begun = new int[Keys];
    private readonly int[] _acknowledged = new int[Keys];

    [Fact]
    public async Task Every_acknowledged_write_stays_readable_and_each_rebuild_ends()
    {
        int losses = int.Parse(Environment.GetEnvironmentVariable("CAIRN_LOSSES") ?? "20", CultureInfo.InvariantCulture);
        Dictionary<string, string> settings = new(ProcessNodeOptions.ShortWaits)
        {
            ["CAIRN_STORAGE_CLASS_STANDARD"] = "EC:4",
        };
        await using ProcessCluster cluster = ProcessCluster.Prepare(nodes: 4, Drives, _ => settings);
        await cluster.StartAsync();
        await Task.WhenAll(cluster.Nodes.Select(Healing.WaitAsync));
        using (AmazonS3Client first = S3Clients.Create(cluster.Endpoints[0]))
        {
            await first.PutBucketAsync(Bucket);
            await Task.WhenAll(Enumerable.Range(0, Keys).Select(key => WriteAsync(first, key)));
        }

        for (int loss = 0; loss < losses; loss++)
        {
            ProcessNode victim = cluster.Nodes[loss % 4];
            using AmazonS3Client survivor = S3Clients.Create(cluster.Endpoints[(loss + 1) % 4]);
            await KillUnderLoadAsync(victim, survivor);
            await VerifyAllAsync(survivor);
            Task rebuilding = ReplaceAsync(cluster, victim);
            for (int turn = 0; !rebuilding.IsCompleted; turn++)
            {
                await WriteAsync(survivor, turn % (Keys / 2));
                await VerifyAsync(survivor, turn % Keys);
                await rebuilding.EndsWithinAsync(LightLoadPause, TimeProvider.System);
            }

            await rebuilding;
            await VerifyAllAsync(survivor);
            TestContext.Current.SendDiagnosticMessage($"Loss {loss + 1} is rebuilt, after {_begun.Sum()} writes.");
        }
    }

    private static async Task ReplaceAsync(ProcessCluster cluster, ProcessNode victim)
    {
        for (int drive = 0; drive < Drives; drive++)
        {
            DriveSurgery.Destroy(victim, drive);
            DriveSurgery.Replace(victim, drive);
        }

        await victim.StartAsync();
        await Healing.WaitAsync(victim);
        await Task.WhenAll(cluster.Nodes.Select(Healing.WaitAsync));
    }

    private static byte[] CreateContent(int key, int number)
    {
        byte[] content = new byte[Sizes[(key + number) % Sizes.Length]];
        new Random((number * Keys) + key).NextBytes(content);
        BitConverter.GetBytes(number).CopyTo(content, 0);
        return content;
    }

    // Most writes go through the victim, which interrupts them. The others lose its drives, and must succeed.
    private async Task KillUnderLoadAsync(ProcessNode victim, AmazonS3Client survivor)
    {
        using AmazonS3Client doomed = S3Clients.Create(TestEndpoint.Of(victim));
        TaskCompletionSource busy = new(TaskCreationOptions.RunContinuationsAsynchronously);
        int writes = 0;
        Task killing = KillAsync();
        await Task.WhenAll([killing, ReadAsync(), .. Enumerable.Range(0, Keys).Select(OverwriteAsync)]);

        async Task KillAsync()
        {
            await busy.Task;
            await victim.KillAsync();
        }

        async Task ReadAsync()
        {
            for (int turn = 0; !killing.IsCompleted; turn++)
            {
                await VerifyAsync(survivor, turn % Keys);
            }
        }

        async Task OverwriteAsync(int key)
        {
            AmazonS3Client client = key % 4 == 0 ? survivor : doomed;
            try
            {
                do
                {
                    await WriteAsync(client, key);
                }
                while (Interlocked.Increment(ref writes) < 3 * Keys);
            }
            catch (Exception failure) when (client == doomed
                && busy.Task.IsCompleted
                && failure is HttpRequestException or IOException or AmazonServiceException and not AmazonS3Exception)
            {
                // The connection broke, so this write may or may not take effect.
            }
            finally
            {
                busy.TrySetResult();
            }
        }
    }

    private async Task WriteAsync(AmazonS3Client client, int key)
    {
        int number = Interlocked.Increment(ref _begun[key]);
        using MemoryStream body = new(CreateContent(key, number));
        await client.PutObjectAsync(new PutObjectRequest { BucketName = Bucket, Key = $"k{key}", InputStream = body });
        Volatile.Write(ref _acknowledged[key], number);
    }

    private async Task VerifyAsync(AmazonS3Client client, int key)
    {
        int acknowledged = Volatile.Read(ref _acknowledged[key]);
        using GetObjectResponse response = await client.GetObjectAsync(Bucket, $"k{key}");
        using MemoryStream body = new();
        await response.ResponseStream.CopyToAsync(body);
        int number = BitConverter.ToInt32(body.GetBuffer());
        Assert.InRange(number, acknowledged, Volatile.Read(ref _begun[key]));
        Assert.True(CreateContent(key, number).AsSpan().SequenceEqual(body.ToArray()), $"Key {key} has wrong bytes.");
    }

    private async Task VerifyAllAsync(AmazonS3Client client)
    {
        await Task.WhenAll(Enumerable.Range(0, Keys).Select(key => VerifyAsync(client, key)));
        Assert.Equal(Keys, (await client.ListObjectsV2Async(new() { BucketName = Bucket })).S3Objects.Count);
    }
}

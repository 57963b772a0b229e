using System.IO.Pipelines;
using Cairn.Objects;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Multipart;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Network;
using Cairn.TestSupport.Simulation.Stores;
using Cairn.TestSupport.Simulation.Stores.Mutations;
using Xunit;

namespace Cairn.SimulationTests.Cluster;

/// <summary>Four nodes with a bucket, and a client of the first node that makes the calls of the S3 API.</summary>
internal sealed class LinkedCluster
{
    public const string Bucket = "bucket";
    public const int KiB = 1 << 10;
    public const int MiB = 1 << 20;

    public static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(3);

    private static readonly CustomerKey ClientsKey = new(new byte[CustomerKey.Size]);

    private readonly Contents _contents = new();

    private LinkedCluster(SimCluster cluster) => Cluster = cluster;

    public SimCluster Cluster { get; }

    public World World => Cluster.World;

    public SimNode Client => Cluster.Nodes[0];

    /// <summary>The quarantines that any node has begun, as pairs of its name and the reason.</summary>
    public List<(string Node, AsideReason Reason)> Quarantines { get; } = [];

    /// <summary>Runs a scenario with 2+2 shards on one drive for each node, or with 12+4 on four.</summary>
    public static void Run(int drivesPerNode, ulong seed, Func<LinkedCluster, Task> scenario)
    {
        World world = new(seed);
        world.Run(async () =>
        {
            SimCluster cluster = new(world, nodes: 4, drivesPerNode, StoreMutation.None) { Parity = drivesPerNode == 1 ? 2 : 4 };
            await cluster.StartAllAsync(MaxWait);
            Assert.True(await cluster.TryAwaitAsync(() => cluster.IsWhole, MaxWait), cluster.Condition());
            Assert.Equal(drivesPerNode * 4, cluster.Nodes[0].Layout!.Standard.Total);
            LinkedCluster linked = new(cluster);
            foreach (SimNode node in cluster.Nodes)
            {
                node.Store!.Healing.AsideChanged = (_, reason) => linked.Quarantines.Add((node.Name, reason));
            }

            Assert.True((await linked.CallAsync(store => store.CreateBucketAsync(Bucket, default))).IsOk);
            await world.DelayAsync(TimeSpan.FromSeconds(15));
            await scenario(linked);
        });
    }

    public Task<T> CallAsync<T>(Func<ObjectStore, ValueTask<T>> call) => Client.CallAsync(store => call(store).AsTask());

    /// <summary>Gives all links of the last node a quality, in both directions.</summary>
    public void SetLastNodesLinks(LinkQuality quality)
    {
        foreach (SimNode other in Cluster.Nodes.SkipLast(1))
        {
            Cluster.Network.Faults.SetQuality(other.Address.Host, Cluster.Nodes[^1].Address.Host, quality);
            Cluster.Network.Faults.SetQuality(Cluster.Nodes[^1].Address.Host, other.Address.Host, quality);
        }
    }

    /// <summary>Makes the disks so quick that only the network counts.</summary>
    public void HurryDisks() => Cluster.Disks.ToList().ForEach(disk => disk.Faults.Slowness = 0.01);

    public async Task<TimeSpan> TimeAsync(Func<Task> request)
    {
        TimeSpan began = World.Now;
        await request();
        return World.Now - began;
    }

    /// <summary>With a pause, the body arrives in packets of 8 KiB at that interval.</summary>
    public async Task<Content> PutAsync(
        string key, int size, WriteCondition? condition = null, TimeSpan pause = default, bool isEncrypted = false)
    {
        Content content = _contents.Create(size);
        EncryptionRequest? encryption = isEncrypted ? new(EncryptionKind.SseC) { CustomerKey = ClientsKey } : null;
        PutRequest request = new() { Bucket = Bucket, Key = key, Condition = condition, Encryption = encryption };
        Assert.Equal(ObjectError.None, await TryPutAsync(request, content, pause));
        return content;
    }

    public async Task<ObjectError> TryPutAsync(PutRequest request, Content content, TimeSpan pause = default) =>
        (await CallAsync(store => store.PutAsync(request, new PacedBody(World, content, pause), default))).Error;

    /// <summary>Reads a range, or by default the whole object, and compares it with the content.</summary>
    public Task GetAsync(string key, Content content, int offset = 0, int? length = null) => Client.CallAsync(async store =>
    {
        ReadRange range = new(offset, length ?? content.Bytes.Length);
        await using ObjectReader reader = (await store.OpenAsync(Bucket, key, version: null, _ => new(range), default)).Demand();
        Assert.Equal(ObjectError.None, reader.Description.Encryption?.Open(ClientsKey) ?? ObjectError.None);
        using MemoryStream received = new((int)range.Length);
        PipeWriter pipe = PipeWriter.Create(received, new StreamPipeWriterOptions(leaveOpen: true));
        Assert.True(await reader.CopyToAsync(pipe, range.Offset, range.Length, default));
        await pipe.CompleteAsync();
        Assert.True(received.GetBuffer().AsSpan(0, (int)received.Length).SequenceEqual(content.Bytes.AsSpan(offset, (int)range.Length)));
        return true;
    });

    public async Task<(string Id, Content[] Parts)> UploadAsync(string key, int parts, int partSize)
    {
        PutRequest request = new() { Bucket = Bucket, Key = key };
        string id = (await CallAsync(store => store.CreateUploadAsync(request, null, null, default))).Demand().UploadId;
        Content[] contents = new Content[parts];
        foreach (int[] some in Enumerable.Range(0, parts).Chunk(50))
        {
            await Task.WhenAll(some.Select(async part => contents[part] = await PutPartAsync(key, id, part + 1, partSize)));
        }

        return (id, contents);
    }

    public async Task<Content> PutPartAsync(string key, string id, int number, int size)
    {
        Content content = _contents.Create(size);
        FoundUpload found = (await CallAsync(store => store.GetUploadAsync(Bucket, key, id, default))).Demand();
        PartRequest request = new(Bucket, key, id, number) { Found = found };
        (await CallAsync(store => store.PutPartAsync(request, new PacedBody(World, content, TimeSpan.Zero), default))).Demand();
        return content;
    }

    public async Task<Content> CompleteAsync(string key, string id, Content[] parts)
    {
        CompleteRequest request = new()
        {
            Bucket = Bucket,
            Key = key,
            UploadId = id,
            Parts = [.. parts.Select((part, index) => new CompletedPart(index + 1, part.ETag, null))],
            Found = (await CallAsync(store => store.GetUploadForCompletionAsync(Bucket, key, id, default))).Demand(),
        };
        (await CallAsync(store => store.CompleteUploadAsync(request, default))).Demand();
        return _contents.Join(parts);
    }

    private sealed class PacedBody(World world, Content content, TimeSpan pause) : IObjectBody
    {
        private int _position;

        public long? Length => content.Bytes.Length;

        public async ValueTask<int> ReadAsync(Memory<byte> destination, CancellationToken cancellationToken)
        {
            int count = Math.Min(destination.Length, content.Bytes.Length - _position);
            if (pause > TimeSpan.Zero)
            {
                await world.DelayAsync(pause);
                count = Math.Min(count, 8 * KiB);
            }

            content.Bytes.AsSpan(_position, count).CopyTo(destination.Span);
            _position += count;
            return count;
        }

        public ValueTask HashAsync(ReadOnlyMemory<byte> bytes) => ValueTask.CompletedTask;

        public ValueTask<BodyDigest> FinishAsync(CancellationToken cancellationToken) =>
            new(new BodyDigest(Convert.FromHexString(content.ETag), null));
    }
}

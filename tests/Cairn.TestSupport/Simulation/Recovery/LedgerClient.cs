using Cairn.Objects;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Store;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation.Clusters;
using Cairn.TestSupport.Simulation.Stores;

namespace Cairn.TestSupport.Simulation.Recovery;

/// <summary>Writes and reads a few small objects, and records what the store has acknowledged.</summary>
internal sealed class LedgerClient
{
    private const int KeyCount = 4;

    // With every code, the first size is stored in the index, and the second in shard files.
    private static readonly int[] Sizes = [100, 13_000];

    private readonly SimCluster _cluster;
    private readonly World _world;
    private readonly SimRandom _random;
    private readonly Contents _contents = new();

    public LedgerClient(SimCluster cluster)
    {
        _cluster = cluster;
        _world = cluster.World;
        _random = SimRandom.Named(_world.Seed, "ledger");
        Bucket = _random.Chance(0.3) ? ClusterShape.VersionedBucket : ClusterShape.PlainBucket;
        Keys = [.. Enumerable.Range(0, KeyCount).Select(number => $"k{number}-{_random.Next(1000)}")];
    }

    public string Bucket { get; }

    public IReadOnlyList<string> Keys { get; }

    public List<LedgerSlot> Slots { get; } = [];

    /// <summary>The keys with a put whose outcome is unknown.</summary>
    public HashSet<string> InterruptedKeys { get; } = [];

    /// <summary>Changes the first key and a share of the others at the same time, through any nodes.</summary>
    public Task ChangeAsync(double share) =>
        Task.WhenAll(Keys.Where((_, number) => number == 0 || _random.Chance(share)).Select(ChangeKeyAsync));

    /// <summary>Writes and reads every key through any nodes, including the keys whose data is lost.</summary>
    public async Task RunCalmAsync()
    {
        foreach (string key in Keys)
        {
            if (!await TryPutAsync(_random.Pick(_cluster.Nodes), key))
            {
                throw _world.Fail($"A write of {key} fails in the calm phase.");
            }

            LedgerSlot slot = Slots.FindLast(known => known.Key == key)!;
            if (await ReadAsync(_random.Pick(_cluster.Nodes), slot) != slot.Writes.Count - 1)
            {
                throw _world.Fail($"A read in the calm phase does not return the last write of {slot}.");
            }
        }
    }

    /// <summary>Writes new bytes under a key, and returns whether the store acknowledged them.</summary>
    public async Task<bool> TryPutAsync(SimNode node, string key)
    {
        Content content = _contents.Create(_random.Pick(Sizes));
        using SimBody body = new(_world, _random, content, breaks: false);
        PutRequest request = new() { Bucket = Bucket, Key = key };
        PutReceipt? receipt = await TryCallAsync(node, store => store.PutAsync(request, body, default));
        if (receipt is null)
        {
            InterruptedKeys.Add(key);
        }

        bool isVersioned = Bucket == ClusterShape.VersionedBucket;
        if (isVersioned && receipt is null)
        {
            return false;
        }

        VersionId? version = isVersioned ? receipt!.Version : null;
        LedgerSlot? slot = Slots.Find(known => known.Key == key && known.Version == version);
        if (slot is null)
        {
            slot = new LedgerSlot(key, version);
            Slots.Add(slot);
        }

        Record(slot, content, receipt is not null);
        return receipt is not null;
    }

    /// <summary>Reads all bytes of a version.</summary>
    /// <returns>The index of the newest write that explains the response, or null if the read fails.</returns>
    public Task<int?> ReadAsync(SimNode node, LedgerSlot slot) => node.CallAsync<int?>(async store =>
    {
        ObjectResult<ObjectReader> opened = await store.OpenAsync(Bucket, slot.Key, slot.Version, default);
        _world.Record(node.Name, "reads", $"{slot}: {opened.Error}");
        if (!opened.IsOk)
        {
            bool isAbsent = opened.Error is ObjectError.NoSuchKey or ObjectError.NoSuchVersion;
            return isAbsent ? slot.Writes.FindLastIndex(write => write.Content is null) : null;
        }

        await using ObjectReader reader = opened.Value;
        int index = slot.Writes.FindIndex(write => write.Content?.ETag == reader.Description.ETag);
        if (index < 0)
        {
            throw _world.Fail($"Foreign data: no client of this store wrote what {node.Name} returns for {slot}.");
        }

        try
        {
            Content content = slot.Writes[index].Content!;
            ObjectComparison comparison = new(_world, _random, _contents);
            await comparison.CompareAsync(slot.Key, reader, content, 0, content.Bytes.Length);
            return index;
        }
        catch (DataUnavailableException)
        {
            return null;
        }
    });

    private async Task ChangeKeyAsync(string key)
    {
        SimNode node = _random.Pick(_cluster.Nodes.Where(node => node.IsUp).ToArray());
        LedgerSlot[] live = [.. Slots.Where(slot => slot.Key == key && slot.Writes[^1].Content is not null)];
        if (live.Length == 0 || _random.Chance(0.65))
        {
            await TryPutAsync(node, key);
            return;
        }

        LedgerSlot deleted = _random.Pick(live);
        DeleteReceipt? receipt =
            await TryCallAsync(node, store => store.DeleteAsync(Bucket, key, deleted.Version, null, default));
        Record(deleted, null, receipt is not null);
    }

    private void Record(LedgerSlot slot, Content? content, bool isAcknowledged)
    {
        slot.Writes.Add(new LedgerWrite(content, isAcknowledged ? _world.Now : null));
        _world.Record("client", "wrote", slot.ToString(), content?.Bytes.Length ?? 0);
    }

    private static async Task<T?> TryCallAsync<T>(SimNode node, Func<ObjectStore, ValueTask<ObjectResult<T>>> call)
        where T : class
    {
        try
        {
            return (await node.CallAsync(store => call(store).AsTask())).Value;
        }
        catch (ProcessKilledException)
        {
            return null;
        }
    }
}

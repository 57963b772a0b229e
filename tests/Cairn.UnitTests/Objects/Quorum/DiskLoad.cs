using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Quorum;
using Cairn.UnitTests.Objects.Commit;
using Cairn.UnitTests.Objects.Data;
using Xunit;

namespace Cairn.UnitTests.Objects.Quorum;

/// <summary>Clients of a simulated store on four queued disks. Every object has shard files.</summary>
internal sealed class DiskLoad(QuorumFixture store)
{
    private const int Objects = 24;
    private static readonly byte[] Content = DataStoreTests.Content(2000);

    private int _written;

    public QuorumFixture Store => store;

    public QueuedDisk[] Disks { get; } = [.. store.Drives.Select(_ => new QueuedDisk(store.World))];

    /// <summary>The moments at which drives were quarantined.</summary>
    public List<DateTimeOffset> Quarantines { get; } = [];

    public DateTimeOffset Now => store.World.Root.Time.GetUtcNow();

    public static void Run(Func<DiskLoad, Task> scenario) => QuorumFixture.Run(
        4,
        async store =>
        {
            DiskLoad load = new(store);
            await load.PrepareAsync();
            await scenario(load);
        },
        seeds: 2,
        options: new QuorumOptions { InlineShardLimit = 100 });

    public int Count(string operation) => store.Drives.Sum(drive => drive.CallsOf(operation));

    public async Task GetAsync()
    {
        RegisterKey key = QuorumFixture.Key($"o{store.World.Random.Next(Objects)}");
        byte[] read = await DataStoreTests.GetAsync(store, key, 0, Content.Length);
        Assert.True(read.AsSpan().SequenceEqual(Content));
    }

    public async Task PutAsync() => await DataStoreTests.PutAsync(store, QuorumFixture.Key($"o{_written++}"), Content);

    public async Task PutRecordAsync() =>
        Assert.True((await store.WriteAsync(QuorumFixture.Key($"o{_written++}"), "x")).IsOk);

    /// <summary>Lets each client repeat a request, and returns the latencies in milliseconds.</summary>
    public async Task<List<double>> RepeatAsync(int clients, double seconds, Func<Task> request)
    {
        DateTimeOffset end = Now.AddSeconds(seconds);
        List<double> latencies = [];
        await Task.WhenAll(Enumerable.Range(0, clients).Select(async _ =>
        {
            while (Now < end)
            {
                DateTimeOffset began = Now;
                await request();
                latencies.Add((Now - began).TotalMilliseconds);
                await store.DelayAsync(TimeSpan.FromMilliseconds(5));
            }
        }));
        return latencies;
    }

    private async Task PrepareAsync()
    {
        while (_written < Objects)
        {
            await PutAsync();
        }

        // A drive may stall for longer just after an upload.
        await store.DelayAsync(TimeSpan.FromSeconds(6));
        for (int drive = 0; drive < Disks.Length; drive++)
        {
            store.Drives[drive].Device = Disks[drive].ServeAsync;
            store.Drives[drive].Calls.Clear();
        }

        store.Engine.AsideChanged = (_, reason) => Quarantines.AddRange(reason == AsideReason.None ? [] : [Now]);
    }
}

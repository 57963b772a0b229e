using Cairn.Drives;
using Cairn.Drives.Index;
using Cairn.Drives.Index.RocksDb;
using Cairn.TestSupport.Drives;
using Xunit;

namespace Cairn.UnitTests.Drives;

// An index gives back the space of deleted rows without further writes, and works with its log alone if it must.
public sealed class IndexReclaimTests
{
    private const int Count = 1000;

    private static readonly ReclaimPlan Relaxed = ReclaimPlan.Compute(new DriveUsage(1L << 40, 1L << 39), new());
    private static readonly ReclaimPlan Full = Plan(freeBytes: 100 << 20);

    // Values of 2,000 bytes are in packs, and those of 900 bytes are in table files.
    [Theory]
    [InlineData(2000, 1, false, false)]
    [InlineData(2000, 3, false, true)]
    [InlineData(1024, 10, true, false)]
    [InlineData(900, 1, false, false)]
    [InlineData(900, 3, true, true)]
    public async Task Space_returns_without_writes_and_then_nothing_is_written(
        int size, int deletedEach, bool isFull, bool isReopened)
    {
        await using RocksDbIndexFixture fixture = await FillAsync(size);
        long before = SizeOf(fixture);
        await DeleteAsync(fixture, deletedEach);
        if (isReopened)
        {
            await fixture.ReopenAsync();
        }

        ReclaimPlan plan = isFull ? Full : Relaxed;
        await ReclaimAsync(fixture, plan);
        Assert.InRange(before - SizeOf(fixture), Count / deletedEach * size / 2, before);

        string[] settled = Describe(fixture);
        await ReclaimAsync(fixture, plan);
        Assert.Equal(settled, Describe(fixture));

        await fixture.CrashAsync(_ => { });
        Assert.False(fixture.WasLossy);
        await AssertContentAsync(fixture.Index, size, deletedEach);
    }

    [Fact]
    public async Task Pack_is_not_collected_until_its_live_values_fit()
    {
        await using RocksDbIndexFixture fixture = await FillAsync(2000);
        await DeleteAsync(fixture, 3);
        await fixture.ReopenAsync();
        string[] before = Describe(fixture, "pack-*");

        await ReclaimAsync(fixture, Plan(freeBytes: 1 << 20));
        Assert.Equal(before, Describe(fixture, "pack-*"));

        await ReclaimAsync(fixture, Full);
        Assert.Empty(before.Intersect(Describe(fixture, "pack-*")));
    }

    [Fact]
    public async Task Writes_during_the_reclaiming_survive_a_crash()
    {
        await using RocksDbIndexFixture fixture = await FillAsync(2000);
        Task deleting = Task.Run(() => DeleteAsync(fixture, 2), TestContext.Current.CancellationToken);
        while (!deleting.IsCompleted)
        {
            await ReclaimAsync(fixture, Full);
            await Task.Yield();
        }

        await deleting;
        await fixture.CrashAsync(_ => { });
        Assert.False(fixture.WasLossy);
        await AssertContentAsync(fixture.Index, 2000, 2);
    }

    [Fact]
    public async Task Log_only_index_deletes_without_a_new_file_even_after_a_torn_record()
    {
        await using RocksDbIndexFixture fixture = await FillAsync(2000);
        await fixture.CloseAsync();
        await using (RocksDbIndex first = await fixture.OpenAsync(RocksDbMode.LogOnly))
        {
            await DeleteAsync(first, 4);
        }

        string log = Assert.Single(Directory.GetFiles(fixture.Folder, "log-*"));
        await File.AppendAllBytesAsync(log, new byte[7], TestContext.Current.CancellationToken);
        string[] files = Directory.GetFiles(fixture.Folder);
        await using (RocksDbIndex second = await fixture.OpenAsync(RocksDbMode.LogOnly))
        {
            await DeleteAsync(second, 2);
            await AssertContentAsync(second, 2000, 2);
        }

        Assert.Equal(files.Order(), Directory.GetFiles(fixture.Folder).Order());
        await fixture.ReopenAsync();
        Assert.False(fixture.WasLossy);
        await AssertContentAsync(fixture.Index, 2000, 2);
    }

    private static ReclaimPlan Plan(long freeBytes) =>
        ReclaimPlan.Compute(new DriveUsage(1L << 30, freeBytes) { IsFull = true }, new());

    private static byte[] Key(int number) => IndexFixture.Key($"k{number:D15}");

    private static byte[] Value(int number, int size) => [.. BitConverter.GetBytes(number), .. new byte[size - 4]];

    private static async Task<RocksDbIndexFixture> FillAsync(int size)
    {
        RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        foreach (int[] numbers in Enumerable.Range(0, Count).Chunk(50))
        {
            IndexBatch batch = new();
            Array.ForEach(numbers, number => batch.Put(IndexFamily.Shards, Key(number), Value(number, size)));
            await fixture.Index.WriteAsync(batch);
        }

        // RocksDB would otherwise compact by itself while a test measures the files.
        await fixture.CloseAsync();
        RocksDbHandle handle = fixture.OpenHandle();
        Array.ForEach(Enum.GetValues<IndexFamily>(), handle.Compact);
        handle.BeginClose();
        await fixture.ReopenAsync();
        return fixture;
    }

    private static Task DeleteAsync(RocksDbIndexFixture fixture, int each) => DeleteAsync(fixture.Index, each);

    private static async Task DeleteAsync(IDriveIndex index, int each)
    {
        foreach (int[] numbers in Enumerable.Range(0, Count).Where(number => number % each == 0).Chunk(20))
        {
            IndexBatch batch = new();
            Array.ForEach(numbers, number => batch.Delete(IndexFamily.Shards, Key(number)));

            // A real delete also rewrites the head of its register.
            batch.Put(IndexFamily.Heads, Key(0), new byte[2000]);
            await index.WriteAsync(batch);
        }
    }

    // The first call may find the index still busy with the deletes.
    private static async Task ReclaimAsync(RocksDbIndexFixture fixture, ReclaimPlan plan)
    {
        RocksDbIndex index = (RocksDbIndex)fixture.Index;
        await index.ReclaimAsync(plan);
        for (int rounds = 0; await index.ReclaimAsync(plan); rounds++)
        {
            Assert.True(rounds < Count, "The collection does not end.");
        }

        // Each checkpoint of the log adds a small table, and RocksDB merges those by itself.
        while (index.IsCompacting)
        {
            await Task.Yield();
        }
    }

    private static async Task AssertContentAsync(IDriveIndex index, int size, int deletedEach)
    {
        using IIndexCursor cursor = index.OpenCursor(IndexFamily.Shards, default, "z"u8);
        for (int number = 0; number < Count; number++)
        {
            byte[]? expected = number % deletedEach == 0 ? null : Value(number, size);
            Assert.Equal(expected, await index.GetAsync(IndexFamily.Shards, Key(number)));
            Assert.True(expected is null || (cursor.MoveNext() && cursor.Value.SequenceEqual(expected)));
        }

        Assert.False(cursor.MoveNext());
    }

    private static long SizeOf(RocksDbIndexFixture fixture) =>
        new DirectoryInfo(fixture.Folder).GetFiles().Sum(file => file.Length);

    private static string[] Describe(RocksDbIndexFixture fixture, string pattern = "*") =>
        [.. new DirectoryInfo(fixture.Folder).GetFiles(pattern).Select(file => $"{file.Name} {file.Length}").Order()];
}

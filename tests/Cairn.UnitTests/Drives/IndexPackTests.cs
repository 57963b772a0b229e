using Cairn.Drives;
using Cairn.Drives.Index;
using Cairn.Drives.Index.Packs;
using Cairn.Drives.Os;
using Cairn.TestSupport.Drives;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cairn.UnitTests.Drives;

// Large values lie in packs, and nobody who reads notices: not after a crash, not while packs are emptied and go.
[Trait("suite", "slow")]
public sealed class IndexPackTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Random_changes_with_reopenings_and_crashes_show_what_was_written(int seed)
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        Random random = new(seed);
        Dictionary<string, byte[]> expected = [];
        for (int step = 0; step < 400; step++)
        {
            IndexBatch batch = new();
            for (int i = random.Next(1, 20); i > 0; i--)
            {
                string key = IdLike(random.Next(300));
                if (random.Next(3) == 0)
                {
                    batch.Delete(IndexFamily.Shards, IndexFixture.Key(key));
                    expected.Remove(key);
                }
                else
                {
                    byte[] value = Value(random);
                    batch.Put(IndexFamily.Shards, IndexFixture.Key(key), value);
                    expected[key] = value;
                }
            }

            await fixture.Index.WriteAsync(batch);
            for (int i = 0; i < 10; i++)
            {
                // Read again and again while it changes: where it lies is remembered, and has to be forgotten in time.
                string key = IdLike(random.Next(300));
                Assert.Equal(
                    expected.GetValueOrDefault(key),
                    await fixture.Index.GetAsync(IndexFamily.Shards, IndexFixture.Key(key)));
            }

            if (random.Next(60) == 0)
            {
                await fixture.ReopenAsync();
            }
            else if (random.Next(40) == 0)
            {
                await fixture.CrashAsync(_ => { });
                Assert.False(fixture.WasLossy);
            }
        }

        Assert.Empty(Directory.GetFiles(fixture.Folder, "unused-*"));
        Assert.Equal(
            expected.Keys.Order(StringComparer.Ordinal), Keys(fixture, expected));
        foreach ((string key, byte[] value) in expected)
        {
            Assert.Equal(value, await fixture.Index.GetAsync(IndexFamily.Shards, IndexFixture.Key(key)));
        }
    }

    [Fact]
    public async Task Readers_beside_a_writer_see_nothing_that_was_replaced_before_they_asked()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        int[] answered = new int[8];
        using CancellationTokenSource end = new();
        Task[] readers = [.. Enumerable.Range(0, 3).Select(reader => Task.Run(async () =>
        {
            for (int i = reader; !end.IsCancellationRequested; i++)
            {
                int least = Volatile.Read(ref answered[i % answered.Length]);
                byte[]? value = await fixture.Index.GetAsync(
                    IndexFamily.Shards, IndexFixture.Key(IdLike(i % answered.Length)));
                Assert.True(least == 0 || BitConverter.ToInt32(value) >= least);
            }
        }))];
        for (int round = 1; round <= 500; round++)
        {
            byte[] value = new byte[2000];
            BitConverter.TryWriteBytes(value, round);
            IndexBatch batch = new();
            batch.Put(IndexFamily.Shards, IndexFixture.Key(IdLike(round % answered.Length)), value);
            await fixture.Index.WriteAsync(batch);
            Volatile.Write(ref answered[round % answered.Length], round);
        }

        await end.CancelAsync();
        await Task.WhenAll(readers);
    }

    [Fact]
    public async Task Value_that_the_page_cache_has_lost_is_read_from_the_device()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        byte[] value = DriveFixture.Bytes(2000);
        await ChangeAsync(fixture, 0, 100, value);
        await fixture.ReopenAsync();
        string[] packs = Directory.GetFiles(fixture.Folder, "pack-*");
        Assert.SkipWhen(packs.All(Forget), "The page cache keeps everything here: files are in memory.");
        for (int i = 0; i < 100; i += 10)
        {
            // Dropping pages is only advice, and a fast device brings them back at once.
            Assert.True(
                SpinWait.SpinUntil(() => !packs.Any(Forget), TimeSpan.FromSeconds(20)), "The page cache does not let the packs go.");
            Assert.Equal(value, await fixture.Index.GetAsync(IndexFamily.Shards, IndexFixture.Key(IdLike(i))));
        }
    }

    // A cursor drains the buffer: behind one of them after each write it never fills.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Room_of_removed_values_comes_back_and_the_others_stay(bool hasCursors)
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        byte[] value = DriveFixture.Bytes(2000);
        await ChangeAsync(fixture, 0, 1000, value);
        long full = PackBytes(fixture);
        await ChangeAsync(fixture, 0, 1000, null, keptEach: 10);
        await CollectAsync(fixture, hasCursors);
        long rest = PackBytes(fixture);
        Assert.True(rest < full / 2, $"{rest} of {full} bytes");
        for (int i = 0; i < 1000; i += 10)
        {
            Assert.Equal(value, await fixture.Index.GetAsync(IndexFamily.Shards, IndexFixture.Key(IdLike(i))));
        }
    }

    [Fact]
    public async Task Packs_that_a_cursor_has_kept_are_dropped_when_the_index_closes()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        await ChangeAsync(fixture, 0, 500, DriveFixture.Bytes(2000));
        IIndexCursor cursor = fixture.Index.OpenCursor(IndexFamily.Shards, default, "z"u8);
        await ChangeAsync(fixture, 0, 500, null);
        IndexBatch batch = new();
        batch.Put(IndexFamily.Heads, IndexFixture.Key("a"), DriveFixture.Bytes(1 << 20));
        await fixture.Index.WriteAsync(batch);
        Task closing = fixture.CloseAsync();
        while (Directory.GetFiles(fixture.Folder, "log-*").Length > 0)
        {
            await Task.Delay(5, TestContext.Current.CancellationToken);
        }

        cursor.Dispose();
        await closing;
        await fixture.ReopenAsync();
        Assert.Empty(Directory.GetFiles(fixture.Folder, "unused-*"));
    }

    [Fact]
    public async Task Room_of_values_that_were_rewritten_comes_back_with_their_removal()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        byte[] value = DriveFixture.Bytes(2000);
        for (int i = 0; i < 3; i++)
        {
            // Whoever rewrites a row has read it.
            await fixture.Index.GetManyAsync(
                IndexFamily.Shards, [.. Enumerable.Range(0, 500).Select(k => (ReadOnlyMemory<byte>)IndexFixture.Key(IdLike(k)))]);
            await ChangeAsync(fixture, 0, 500, value);

            // Only a cursor on shards drains them. A row that is read from the buffer reveals no place in a pack.
            fixture.Index.OpenCursor(IndexFamily.Shards, default, "z"u8).Dispose();
        }

        long full = PackBytes(fixture);
        await ChangeAsync(fixture, 0, 500, null);
        await CollectAsync(fixture);
        long rest = PackBytes(fixture);
        Assert.True(rest < full / 5, $"{rest} of {full} bytes");
    }

    [Fact]
    public async Task Open_cursor_shows_values_whose_packs_are_emptied_meanwhile()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        byte[] value = DriveFixture.Bytes(2000);
        await ChangeAsync(fixture, 0, 300, value);
        using (IIndexCursor cursor = fixture.Index.OpenCursor(IndexFamily.Shards, default, "z"u8))
        {
            await ChangeAsync(fixture, 0, 300, null);
            await ChangeAsync(fixture, 300, 1500, value);
            int count = 0;
            while (cursor.MoveNext())
            {
                Assert.True(cursor.Value.SequenceEqual(value));
                count++;
            }

            Assert.Equal(300, count);
        }
    }

    [Fact]
    public async Task Pack_that_is_gone_is_a_fault_and_never_a_missing_value()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        await ChangeAsync(fixture, 0, 10, DriveFixture.Bytes(2000));
        await fixture.CloseAsync();
        foreach (string pack in Directory.GetFiles(fixture.Folder, "pack-*"))
        {
            File.Delete(pack);
        }

        await fixture.ReopenAsync();
        DriveIoException fault = await Assert.ThrowsAsync<DriveIoException>(
            async () => await fixture.Index.GetAsync(IndexFamily.Shards, IndexFixture.Key(IdLike(1))));
        Assert.Equal(DriveFault.Corrupt, fault.Fault);
    }

    [Fact]
    public async Task Pack_that_cannot_be_read_keeps_its_room_and_stops_neither_writes_nor_the_collecting_of_others()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        byte[] value = DriveFixture.Bytes(2000);
        await ChangeAsync(fixture, 0, 1000, value);
        await fixture.CloseAsync();
        string[] packs = [.. Directory.GetFiles(fixture.Folder, "pack-*").Order(StringComparer.Ordinal)];
        File.Delete(packs[0]);

        // Where this begins, reads fail as those of a bad sector do.
        File.CreateSymbolicLink(packs[0], "/proc/self/mem");
        await fixture.ReopenAsync();
        await ChangeAsync(fixture, 0, 1000, null, keptEach: 100);
        await CollectAsync(fixture);
        string[] rest = Directory.GetFiles(fixture.Folder, "pack-*");
        Assert.Contains(packs[0], rest);
        Assert.True(rest.Length < packs.Length / 2, $"{rest.Length} of {packs.Length} packs");
        Assert.Equal(value, await fixture.Index.GetAsync(IndexFamily.Shards, IndexFixture.Key(IdLike(900))));
    }

    [Fact]
    public async Task Value_that_looks_like_a_place_is_a_value()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        byte[] value = new PackPlace(1, 2, 3).Encode();
        IndexBatch batch = new();
        batch.Put(IndexFamily.Shards, IndexFixture.Key("a"), value);
        await fixture.Index.WriteAsync(batch);
        await fixture.ReopenAsync();
        Assert.Equal(value, await fixture.Index.GetAsync(IndexFamily.Shards, IndexFixture.Key("a")));
    }

    /// <returns>Whether it can be read without the device all the same.</returns>
    private static bool Forget(string path)
    {
        using SafeFileHandle file = File.OpenHandle(path);

        // Asked for a page without waiting, the kernel begins to read it, and may have it before it answers.
        for (int i = 0; i < 100; i++)
        {
            PageCache.Forget(file);
            if (LinuxCalls.ReadCached(file, 0, new byte[1]) != 1)
            {
                return false;
            }
        }

        return true;
    }

    // As long as an id of data, which is what places are remembered for.
    private static string IdLike(int number) => $"k{number:D15}";

    private static byte[] Value(Random random)
    {
        byte[] value = new byte[random.Next(2) == 0 ? random.Next(1, 100) : random.Next(1000, 5000)];
        random.NextBytes(value);
        return value;
    }

    private static List<string> Keys(RocksDbIndexFixture fixture, Dictionary<string, byte[]> expected)
    {
        List<string> keys = [];
        using IIndexCursor cursor = fixture.Index.OpenCursor(IndexFamily.Shards, default, "z"u8);
        while (cursor.MoveNext())
        {
            string key = System.Text.Encoding.UTF8.GetString(cursor.Key);
            Assert.True(cursor.Value.SequenceEqual(expected[key]));
            keys.Add(key);
        }

        return keys;
    }

    private static async Task ChangeAsync(
        RocksDbIndexFixture fixture, int from, int to, byte[]? value, int keptEach = int.MaxValue)
    {
        for (int start = from; start < to; start += 20)
        {
            IndexBatch batch = new();
            for (int i = start; i < Math.Min(start + 20, to); i++)
            {
                if (value is not null)
                {
                    batch.Put(IndexFamily.Shards, IndexFixture.Key(IdLike(i)), value);
                }
                else if (i % keptEach != 0)
                {
                    batch.Delete(IndexFamily.Shards, IndexFixture.Key(IdLike(i)));
                }
            }

            await fixture.Index.WriteAsync(batch);
        }
    }

    private static async Task CollectAsync(RocksDbIndexFixture fixture, bool hasCursors = false)
    {
        // A piece of the collecting is done whenever as much was written as a buffer holds.
        for (int i = 0; i < 300; i++)
        {
            IndexBatch batch = new();
            batch.Put(IndexFamily.Heads, IndexFixture.Key("h" + i), DriveFixture.Bytes(25_000));
            await fixture.Index.WriteAsync(batch);
            if (hasCursors)
            {
                fixture.Index.OpenCursor(IndexFamily.Heads, default, "z"u8).Dispose();
            }
        }

        await fixture.ReopenAsync();
    }

    // A checkpoint may remove a pack after the listing. Exists and Length share one reading of the file's status.
    private static long PackBytes(RocksDbIndexFixture fixture) => Directory.GetFiles(fixture.Folder, "pack-*")
        .Select(path => new FileInfo(path))
        .Sum(file => file.Exists ? file.Length : 0);
}

using System.Runtime.InteropServices;
using Cairn.Drives;
using Cairn.Drives.Index;
using Cairn.Drives.Index.Log;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Index.RocksDb.Tables;
using Cairn.Drives.Os;
using Cairn.TestSupport.Drives;
using Xunit;

namespace Cairn.UnitTests.Drives;

// Damages the files of a closed or crashed index and looks at what an opening makes of them: never silently less than was there.
public sealed class RocksDbIndexTests
{
    [Fact]
    public async Task Index_that_is_not_there_is_not_made_by_opening()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        await fixture.CloseAsync();
        Directory.Delete(fixture.Folder, recursive: true);
        await Assert.ThrowsAsync<DriveIoException>(async () => await fixture.OpenAsync(RocksDbMode.Open));
        Directory.CreateDirectory(fixture.Folder);
    }

    [Fact]
    public async Task Orderly_close_leaves_nothing_to_replay()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        await fixture.PutAsync(IndexFamily.Heads, "a");
        await fixture.CloseAsync();
        Assert.Empty(Directory.GetFiles(fixture.Folder, "log-*"));
        await fixture.ReopenAsync();
        Assert.Empty(((RocksDbIndex)fixture.Index).StaleFiles);
        Assert.Equal("value of a", await fixture.GetAsync(IndexFamily.Heads, "a"));
    }

    [Fact]
    public async Task Listing_writes_no_pack_and_a_crash_after_it_loses_no_shard()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        byte[] shard = DriveFixture.Bytes(2048);
        IndexBatch batch = new();
        batch.Put(IndexFamily.Heads, IndexFixture.Key("a"), IndexFixture.Key("value of a"));
        batch.Put(IndexFamily.Shards, IndexFixture.Key("a"), shard);
        await fixture.Index.WriteAsync(batch);
        Assert.NotEmpty(fixture.Walk(IndexFamily.Heads, "a", "b"));
        Assert.Empty(Directory.GetFiles(fixture.Folder, "pack-*"));
        Assert.Equal(shard, await fixture.Index.GetAsync(IndexFamily.Shards, IndexFixture.Key("a")));

        await fixture.CrashAsync(_ => { });
        Assert.False(fixture.WasLossy);
        Assert.Equal(shard, await fixture.Index.GetAsync(IndexFamily.Shards, IndexFixture.Key("a")));
    }

    [Fact]
    public async Task Missing_log_is_a_loss()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        await fixture.PutAsync(IndexFamily.Heads, "a");
        await fixture.CrashAsync(folder => File.Delete(LogOf(folder)));
        Assert.True(fixture.WasLossy);
    }

    [Fact]
    public async Task Log_with_a_damaged_stamp_is_a_loss_and_is_still_replayed()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        await fixture.PutAsync(IndexFamily.Heads, "a");
        await fixture.CrashAsync(folder => File.WriteAllBytes(LogOf(folder), [0, .. File.ReadAllBytes(LogOf(folder))[1..]]));
        Assert.True(fixture.WasLossy);
        Assert.Equal("value of a", await fixture.GetAsync(IndexFamily.Heads, "a"));
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 2)]
    public async Task Unknown_tables_and_packs_are_deleted_only_if_a_crash_explains_them(bool isCrash, int kept)
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        await fixture.PutAsync(IndexFamily.Heads, "a");
        string[] names = ["000900.sst", "pack-0000000000000900"];
        if (isCrash)
        {
            await fixture.CrashAsync(AddFiles);
        }
        else
        {
            await fixture.CloseAsync();
            AddFiles(fixture.Folder);
            await fixture.ReopenAsync();
        }

        Assert.Equal("value of a", await fixture.GetAsync(IndexFamily.Heads, "a"));
        await fixture.CloseAsync();
        Assert.Equal(kept, Directory.GetFiles(fixture.Folder, "unused-*").Length);
        Assert.All(names, name => Assert.False(File.Exists(Path.Combine(fixture.Folder, name))));

        void AddFiles(string folder) => Array.ForEach(names, name => File.WriteAllText(Path.Combine(folder, name), "unfinished"));
    }

    [Fact]
    public async Task Manifest_that_has_lost_a_table_at_its_end_is_damage_and_no_file_changes()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        await fixture.ReopenAsync();
        await fixture.PutAsync(IndexFamily.Heads, "a");
        await fixture.CloseAsync();
        string manifest = Assert.Single(Directory.GetFiles(fixture.Folder, "MANIFEST-*"));
        byte[] whole = await File.ReadAllBytesAsync(manifest, TestContext.Current.CancellationToken);
        string[] files = Directory.GetFiles(fixture.Folder);
        HashSet<long> tables = [.. Manifest.Read(manifest).Tables.Keys];
        for (int length = whole.Length - 1; length >= 0; length -= 23)
        {
            await File.WriteAllBytesAsync(manifest, whole[..length], TestContext.Current.CancellationToken);

            // If the close has canceled a compaction, the last record only holds a log number, without which nothing is lost.
            if (tables.SetEquals(Manifest.Read(manifest).Tables.Keys))
            {
                continue;
            }

            DriveIoException fault = await Assert.ThrowsAsync<DriveIoException>(async () => await fixture.OpenAsync(RocksDbMode.Open));
            Assert.True(fault.IsOfIndex, $"{length}: {fault.Message}");
            Assert.Equal(files, Directory.GetFiles(fixture.Folder));
        }
    }

    [Fact]
    public async Task Copy_of_a_loss_marker_that_was_recorded_is_no_loss()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        string marker = Path.Combine(fixture.Folder, "lost-writes");
        LossMark.Put(fixture.Folder);
        File.Copy(marker, marker + ".copy");
        LossMark.Remove(fixture.Folder);
        File.Move(marker + ".copy", marker);
        await fixture.ReopenAsync();
        Assert.False(fixture.WasLossy);

        LossMark.Put(fixture.Folder);
        await fixture.ReopenAsync();
        Assert.True(fixture.WasLossy);
    }

    // The log has moved on to a file without changes, and the MANIFEST has lost all records of that run.
    [Fact]
    public async Task Tables_whose_log_was_dropped_are_not_taken_for_the_remains_of_a_crash()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        await fixture.CloseAsync();
        Dictionary<string, byte[]> before = Directory.GetFiles(fixture.Folder).ToDictionary(path => path, File.ReadAllBytes);
        await fixture.ReopenAsync();
        await fixture.PutAsync(IndexFamily.Heads, "a");
        NumberedFiles logs = new(fixture.Folder, IndexLog.FilePrefix);
        long dropped = Assert.Single(logs.List());
        await fixture.CloseAsync();
        Array.ForEach(Directory.GetFiles(fixture.Folder, "MANIFEST-*"), File.Delete);
        before[Path.Combine(fixture.Folder, logs.NameOf(dropped + 1))] = LogStamp.Encode(Guid.AllBitsSet, sequence: 2);
        before.ToList().ForEach(file => File.WriteAllBytes(file.Key, file.Value));
        string[] tables = Directory.GetFiles(fixture.Folder, "*.sst");

        DriveIoException failure = await Assert.ThrowsAsync<DriveIoException>(async () => await fixture.OpenAsync(RocksDbMode.Open));

        Assert.True(failure.IsOfIndex);
        Assert.All(tables, table => Assert.True(File.Exists(table)));
    }

    [Theory]
    [InlineData("While pread offset 0 len 4096: /d/index/000012.sst", 5, true)]
    [InlineData("While reading file sequentially: /d/index/MANIFEST-000005", 5, true)]
    [InlineData("While appending to file: /d/index/000012.sst", 5, false)]
    [InlineData("While pread offset 0 len 4096: /d/index/000012.sst", 12, false)]
    public void Only_an_unreadable_sector_asks_for_a_repair(string action, int errno, bool isOfIndex) => Assert.Equal(
        isOfIndex, RocksDbStatus.ToException($"IO error: {action}: {Marshal.GetPInvokeErrorMessage(errno)}").IsOfIndex);

    [Fact]
    public async Task Torn_end_of_the_log_is_no_loss()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        await fixture.PutAsync(IndexFamily.Heads, "a");
        byte[] synced =
            await File.ReadAllBytesAsync(Path.Combine(fixture.Folder, SyncedEnd.FileName), TestContext.Current.CancellationToken);
        await fixture.PutAsync(IndexFamily.Heads, "b");
        await fixture.CrashAsync(folder =>
        {
            // The sync of a torn record has not returned, so the recorded end lies before it.
            File.WriteAllBytes(Path.Combine(folder, SyncedEnd.FileName), synced);
            byte[] bytes = File.ReadAllBytes(LogOf(folder));
            File.WriteAllBytes(LogOf(folder), bytes.AsSpan().TrimEnd((byte)0)[..^3]);
        });
        Assert.False(fixture.WasLossy);
        Assert.Equal("value of a", await fixture.GetAsync(IndexFamily.Heads, "a"));
        Assert.Null(await fixture.GetAsync(IndexFamily.Heads, "b"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Flipped_bit_in_the_stamp_or_the_last_record_is_no_loss(bool isInStamp)
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        await fixture.PutAsync(IndexFamily.Heads, "a");
        await fixture.CrashAsync(folder =>
        {
            byte[] bytes = File.ReadAllBytes(LogOf(folder));
            bytes[(isInStamp ? LogStamp.Size : bytes.AsSpan().TrimEnd((byte)0).Length) - 1] ^= 0x10;
            File.WriteAllBytes(LogOf(folder), bytes);
        });
        Assert.False(fixture.WasLossy);
        Assert.Equal("value of a", await fixture.GetAsync(IndexFamily.Heads, "a"));
    }

    [Fact]
    public async Task Flipped_byte_inside_the_log_is_told_as_a_loss_until_the_drive_has_taken_note()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        for (int i = 0; i < 50; i++)
        {
            await fixture.PutAsync(IndexFamily.Heads, "k" + i);
        }

        await fixture.CrashAsync(folder =>
        {
            string log = LogOf(folder);
            byte[] bytes = File.ReadAllBytes(log);
            bytes[bytes.AsSpan().TrimEnd((byte)0).Length / 2] ^= 0x11;
            File.WriteAllBytes(log, bytes);
        });
        Assert.True(fixture.WasLossy);
        Assert.Equal("value of k0", await fixture.GetAsync(IndexFamily.Heads, "k0"));
        Assert.Equal("value of k49", await fixture.GetAsync(IndexFamily.Heads, "k49"));
        await fixture.PutAsync(IndexFamily.Heads, "after");
        await fixture.ReopenAsync();
        Assert.True(fixture.WasLossy);
        LossMark.Remove(fixture.Folder);
        await fixture.ReopenAsync();
        Assert.False(fixture.WasLossy);
    }

    [Fact]
    public async Task Flipped_byte_in_a_sorted_file_is_a_fault_and_never_a_wrong_value()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        for (int i = 0; i < 300; i++)
        {
            await fixture.PutAsync(IndexFamily.Heads, "k" + i);
        }

        // Closing moves the log into sorted files.
        await fixture.ReopenAsync();
        await fixture.CloseAsync();
        FlipByte(LargestTableOf(fixture.Folder));
        await fixture.ReopenAsync();
        int faults = 0;
        for (int i = 0; i < 300; i++)
        {
            try
            {
                Assert.Equal("value of k" + i, await fixture.GetAsync(IndexFamily.Heads, "k" + i));
            }
            catch (DriveIoException e)
            {
                Assert.Equal(DriveFault.Corrupt, e.Fault);
                faults++;
            }
        }

        Assert.NotEqual(0, faults);
    }

    [Fact]
    public async Task Closed_index_refuses_calls_and_waits_for_cursors()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        await fixture.PutAsync(IndexFamily.Heads, "a");
        IIndexCursor cursor = fixture.Index.OpenCursor(IndexFamily.Heads, default, "z"u8);
        Task closing = fixture.CloseAsync();
        Assert.Equal("a", IndexFixture.Walk(cursor));
        Assert.False(closing.IsCompleted);
        await Assert.ThrowsAsync<DriveIoException>(() => fixture.GetAsync(IndexFamily.Heads, "a"));
        cursor.Dispose();
        await closing;
    }

    [Fact]
    public async Task Cache_keeps_blocks_of_searches_that_ask_for_it_and_none_of_walks()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        await fixture.PutAsync(IndexFamily.Heads, "a");
        await fixture.ReopenAsync();
        await fixture.CloseAsync();
        RocksDbHandle handle = fixture.OpenHandle();
        Assert.False(Finds(handle, BlockUse.OnlyCached));
        using (RocksDbCursor cursor = new(handle, null, IndexFamily.Heads, default, "z"u8))
        {
            Assert.Equal("a", IndexFixture.Walk(cursor));
        }

        Assert.True(Finds(handle, BlockUse.NotKept));
        Assert.False(Finds(handle, BlockUse.OnlyCached));
        Assert.True(Finds(handle, BlockUse.Kept));
        Assert.True(Finds(handle, BlockUse.OnlyCached));
        handle.BeginClose();
    }

    // On /dev/full a write finds no room, and one to /dev/null cannot be synced.
    [Theory]
    [InlineData("/dev/full", DriveFault.Full)]
    [InlineData("/dev/null", DriveFault.Poisoned)]
    public async Task Rows_that_find_no_way_into_the_index_are_read_and_walked(string device, DriveFault fault)
    {
        // Its value is long as well, and so goes to a pack.
        string large = new('c', 2000);
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        await fixture.PutAsync(IndexFamily.Shards, "a", "b", large);
        await fixture.CloseAsync();
        string pack = Assert.Single(Directory.GetFiles(fixture.Folder, "pack-*"));
        File.Delete(pack);
        File.CreateSymbolicLink(pack, device);
        await fixture.ReopenAsync();
        await fixture.PutAsync(IndexFamily.Shards, large);
        IndexBatch batch = new();
        batch.Delete(IndexFamily.Shards, IndexFixture.Key("a"));
        await fixture.Index.WriteAsync(batch);
        for (int i = 0; i < 3; i++)
        {
            Assert.Equal("b," + large, fixture.Walk(IndexFamily.Shards, "a", "d"));
        }

        IndexRange range = new(IndexFamily.Shards, IndexFixture.Key("b"), IndexFixture.Key("d"));
        (IIndexCursor first, IIndexCursor second) = fixture.Index.OpenCursors(range, range with { Lower = IndexFixture.Key("bb") });
        Assert.Equal("b," + large, IndexFixture.Walk(first));
        Assert.Equal(large, IndexFixture.Walk(second));
        first.Dispose();
        second.Dispose();
        Assert.Equal("value of " + large, await fixture.GetAsync(IndexFamily.Shards, large));
        DriveIoException refused = await Assert.ThrowsAsync<DriveIoException>(() => fixture.PutAsync(IndexFamily.Heads, "later"));
        Assert.Equal(fault, refused.Fault);
    }

    [Fact]
    public async Task Index_that_must_not_change_shows_what_is_only_in_its_log()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        await fixture.PutAsync(IndexFamily.Heads, "a");
        await fixture.ReopenAsync();
        await fixture.PutAsync(IndexFamily.Heads, "b");
        await using RocksDbIndex reader = await fixture.OpenAsync(RocksDbMode.ReadOnly);
        IndexRange range = new(IndexFamily.Heads, IndexFixture.Key("a"), IndexFixture.Key("z"));
        (IIndexCursor first, IIndexCursor second) = reader.OpenCursors(range, range);
        Assert.Equal("a,b", IndexFixture.Walk(first));
        Assert.Equal("a,b", IndexFixture.Walk(second));
        first.Dispose();
        second.Dispose();
    }

    [Fact]
    public async Task Index_of_which_a_file_is_missing_is_damaged_and_not_a_device_that_failed()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        await fixture.PutAsync(IndexFamily.Heads, "a");
        await fixture.CloseAsync();
        foreach (string kind in (string[])["*.sst", "MANIFEST-*"])
        {
            string file = Directory.GetFiles(fixture.Folder, kind)[0];
            File.Move(file, file + ".away");
            DriveIoException fault = await Assert.ThrowsAsync<DriveIoException>(
                async () => await fixture.OpenAsync(RocksDbMode.Open));
            Assert.True(fault.IsOfIndex, fault.Message);
            File.Move(file + ".away", file);
        }

        await fixture.ReopenAsync();
        Assert.Equal("value of a", await fixture.GetAsync(IndexFamily.Heads, "a"));
    }

    [Fact]
    public async Task Damage_that_a_compaction_finds_is_told_as_damage_of_the_index()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        await fixture.PutAsync(IndexFamily.Heads, [.. Enumerable.Range(0, 300).Select(i => "k" + i)]);
        await fixture.CloseAsync();
        FlipByte(LargestTableOf(fixture.Folder));
        await fixture.ReopenAsync();
        DriveIoException fault = await Assert.ThrowsAsync<DriveIoException>(async () =>
        {
            for (int i = 0; i < 1000; i++)
            {
                IndexBatch batch = new();
                batch.Put(IndexFamily.Heads, IndexFixture.Key("k" + i), DriveFixture.Bytes(50_000));
                await fixture.Index.WriteAsync(batch);
            }
        });
        Assert.Equal(DriveFault.Poisoned, fault.Fault);
        Assert.True(fault.IsOfIndex, fault.Message);
    }

    [Fact]
    public async Task Index_closes_and_keeps_everything_when_its_drive_was_too_busy_to_shorten_the_log()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        using ManualResetEventSlim end = new();
        using CountdownEvent begun = new(RocksDbIndexFixture.ThreadCount);
        List<Task> calls = [.. Enumerable.Range(0, begun.InitialCount).Select(_ => fixture.Index.ScanAsync(() =>
        {
            begun.Signal();
            end.Wait();
        }).AsTask())];
        begun.Wait(TestContext.Current.CancellationToken);
        while (!calls[^1].IsFaulted)
        {
            calls.Add(fixture.Index.ScanAsync(static () => { }).AsTask());
        }

        string[] keys = [.. Enumerable.Range(0, 20).Select(i => $"{i:D2}" + new string('k', 40_000))];
        foreach (string key in keys)
        {
            await fixture.PutAsync(IndexFamily.Heads, key);
        }

        Exception? thrown = await Record.ExceptionAsync(fixture.CloseAsync);
        end.Set();
        await Task.WhenAll(calls.SkipLast(1));
        Assert.Null(thrown);
        await fixture.ReopenAsync();
        Assert.Equal(string.Join(',', keys), fixture.Walk(IndexFamily.Heads, "0", "z"));
    }

    [Fact]
    public async Task Index_whose_making_did_not_end_is_damaged()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        await fixture.CloseAsync();
        string manifest = Assert.Single(Directory.GetFiles(fixture.Folder, "MANIFEST-*"));
        using (FileStream file = new(manifest, FileMode.Open))
        {
            byte[] bytes = new byte[file.Length];
            file.ReadExactly(bytes);
            file.SetLength(bytes.AsSpan().IndexOf("journal"u8));
        }

        DriveIoException fault = await Assert.ThrowsAsync<DriveIoException>(
            async () => await fixture.OpenAsync(RocksDbMode.Open));
        Assert.True(fault.IsOfIndex, fault.Message);
    }

    [Fact]
    public async Task Index_whose_opening_failed_is_closed_when_that_is_told()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        await fixture.PutAsync(IndexFamily.Heads, "a");
        await fixture.CloseAsync();
        string log = Path.Combine(fixture.Folder, "log-0000000000000001");
        for (int i = 0; i < 10; i++)
        {
            File.CreateSymbolicLink(log, "nowhere");
            await Assert.ThrowsAsync<DriveIoException>(async () => await fixture.OpenAsync(RocksDbMode.Open));
            File.Delete(log);

            // RocksDB opens nothing that is open.
            fixture.OpenHandle().Close();
        }
    }

    private static void FlipByte(string path)
    {
        byte[] bytes = File.ReadAllBytes(path);
        bytes[100] ^= 1;
        File.WriteAllBytes(path, bytes);
    }

    private static bool Finds(RocksDbHandle handle, BlockUse use)
    {
        bool isFound = handle.TryGet(IndexFamily.Heads, "a"u8, use, out byte[]? value);
        Assert.Equal(isFound, value is not null);
        return isFound;
    }

    // The smaller tables hold the log's checkpoint, without which the index does not open.
    private static string LargestTableOf(string folder) =>
        new DirectoryInfo(folder).GetFiles("*.sst").MaxBy(file => file.Length)!.FullName;

    private static string LogOf(string folder) =>
        Directory.GetFiles(folder, "log-*").Max(StringComparer.Ordinal)!;
}

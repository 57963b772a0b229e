using System.Text;
using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Index;
using Cairn.Drives.Index.Packs;
using Cairn.Drives.Index.RocksDb.Tables;
using Cairn.Drives.Local;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Drives.Salvage;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Xunit;

namespace Cairn.UnitTests.Drives;

// Damages the index of a real drive, repairs it, and compares the result with what was written.
public sealed class IndexRepairTests : IAsyncDisposable
{
    private const int KeyCount = 12;

    // A shard of these sizes is stored in a table, in a pack, and in a file.
    private static readonly int[] Sizes = [100, 2000, 2500];

    private readonly Dictionary<RegisterKey, (RegisterEntry Entry, byte[] Content)> _live = [];
    private readonly Dictionary<RegisterKey, KeyDamage> _named = [];
    private CopiedDrive _drive = new(hasWalDirectory: false);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Index => Path.Combine(_drive.Folder, "index");

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task An_index_without_its_manifest_loses_nothing(bool isCrash, bool hasWalDirectory)
    {
        await _drive.DisposeAsync();
        _drive = new CopiedDrive(hasWalDirectory);
        await WriteAsync(isCrash);
        Array.ForEach([.. _drive.List("MANIFEST-*"), .. _drive.List("CURRENT")], File.Delete);

        IndexRepairResult result = await RepairAsync();

        Assert.True(result.Losses.IsEmpty);
        await CheckAsync(result);
        await _drive.ReopenAsync();
        Assert.Equal(DriveState.Online, _drive.Drive.State);
        Assert.NotEmpty(Directory.GetFiles(Path.Combine(_drive.Folder, result.OldIndex), "*.sst"));
        Assert.Equal(hasWalDirectory, Directory.GetFiles(Path.Combine(_drive.Folder, result.OldIndex), "unused-log-*").Length > 0);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task A_damaged_table_or_pack_costs_only_what_the_repair_names(bool isCrash, bool isDeleted)
    {
        await WriteAsync(isCrash);
        _drive.Copy();
        string[] shardFiles = [.. Directory.GetFiles(Path.Combine(_drive.Folder, "shards"), "*", SearchOption.AllDirectories)];
        foreach (string path in (string[])[.. _drive.List("*.sst"), _drive.List("pack-*")[^1]])
        {
            byte[] bytes = await File.ReadAllBytesAsync(path, Token);
            bytes[30] ^= 1;
            await File.WriteAllBytesAsync(path, bytes, Token);
            if (isDeleted)
            {
                File.Delete(path);
            }

            await CheckAsync(await RepairAsync());
            Assert.All(shardFiles, file => Assert.True(File.Exists(file)));
            Directory.Delete(_drive.Folder, recursive: true);
            CopyTree(Path.Combine(_drive.Target, "drive"), _drive.Folder);
        }
    }

    [Fact]
    public async Task Shards_in_packs_and_files_get_their_lost_rows_back()
    {
        await WriteAsync(isCrash: false);
        DeleteTables(IndexFamily.Shards);

        IndexRepairResult result = await RepairAsync();

        await CheckAsync(result);
        Assert.False(result.Losses.AreKeysNamed);
        Assert.Equal(_live.Where(live => live.Value.Content.Length == Sizes[0]).Select(live => live.Key).Order(), _named.Keys.Order());
    }

    [Fact]
    public async Task Shards_outlive_their_lost_heads_until_they_are_freed()
    {
        await WriteAsync(isCrash: false);
        DeleteTables(IndexFamily.Heads);

        IndexRepairResult result = await RepairAsync();

        Assert.Equal(_live.Keys.Order(), _named.Keys.Order());
        Assert.True(result.Losses.AreKeysNamed);
        await RepairAsync();
        await _drive.ReopenAsync();
        LocalDrive drive = ((DriveBay)_drive.Drive).Drive!;
        (RegisterEntry Entry, byte[] Content)[] needed = [.. _live.Values.DistinctBy(live => live.Content.Length)];
        DataId[] unneeded = [.. _live.Values.Except(needed).Select(live => live.Entry.Data[0])];
        HashSet<DataId> kept = [.. needed.Select(live => live.Entry.Data[0])];
        Assert.False(await Expect.Ok(drive.FreeRetainedAsync(new HashSet<DataId>(), drive.Retentions, Token)));
        foreach (LostRange range in drive.Damage.Ranges)
        {
            await Expect.Ok(drive.Damage.EndAsync(range));
        }

        Assert.False(await Expect.Ok(drive.FreeRetainedAsync(kept, drive.Retentions, Token)));
        foreach ((RegisterEntry entry, byte[] content) in needed)
        {
            Assert.Equal(content, await _drive.ReadShardAsync(entry.Data[0]));
        }

        foreach (DataId data in unneeded)
        {
            await _drive.ExpectNoShardAsync(data);
        }

        int files = _live.Values.Count(live => live.Content.Length == Sizes[^1]);
        Assert.Equal(files, Directory.GetFiles(Path.Combine(_drive.Folder, result.OldIndex), "shard-*").Length);
    }

    [Fact]
    public async Task A_damaged_log_record_costs_only_its_own_shard()
    {
        await _drive.ReopenAsync();
        await PutAsync(0, size: 100, seed: 1);
        await PutAsync(1, size: 100, seed: 2);
        _drive.Copy();
        await _drive.SwitchToCopyAsync();
        string log = Assert.Single(_drive.List("log-*"));
        byte[] bytes = await File.ReadAllBytesAsync(log, Token);
        bytes[bytes.AsSpan().IndexOf(_live[KeyOf(0)].Content)] ^= 3;
        await File.WriteAllBytesAsync(log, bytes, Token);

        IndexRepairResult result = await RepairAsync();

        Assert.Equal(new LostRecords(Path.GetFileName(log), 1), Assert.Single(result.Losses.Records));
        Assert.Equal((KeyOf(0), KeyDamage.ShardLost), (Assert.Single(_named).Key, _named[KeyOf(0)]));
        await CheckAsync(result);
    }

    [Fact]
    public async Task A_table_that_a_crash_has_left_half_written_is_no_loss()
    {
        await _drive.ReopenAsync();
        await PutAsync(0, size: 100, seed: 1);
        _drive.Copy();
        await _drive.StopAsync();
        TableFile flushed = Assert.Single(TableInventory.Read(Index).Tables, table => table.Family == IndexFamily.Heads);
        string path = Path.Combine(Index, TableFile.NameOf(flushed.Number));
        int rowBytes = (int)TableProperties.TryRead(path, flushed.Length)!.Filter!.Value.Offset;
        byte[] half = (await File.ReadAllBytesAsync(path, Token))[..rowBytes];
        await _drive.SwitchToCopyAsync();
        await File.WriteAllBytesAsync(path, half, Token);

        IndexRepairResult result = await RepairAsync();

        Assert.True(result.Losses.IsEmpty);
        await CheckAsync(result);
    }

    // The log does not record that the collector has moved a value.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_move_between_packs_that_the_manifest_has_lost_costs_no_shard(bool hasTable)
    {
        await WriteAsync(isCrash: false);
        await _drive.ReopenAsync();
        _drive.Copy();
        await _drive.SwitchToCopyAsync();

        // Otherwise, the move adds a fourth table to level 0, and a compaction may merge it with the others.
        _drive.Compact(IndexFamily.Shards);
        long[] before = TableFile.List(Index);
        string[] packs = _drive.List("pack-*");
        await MoveShardsAsync(packs);
        string manifest = Assert.Single(_drive.List("MANIFEST-*"));
        long table = TableFile.List(Index).Except(before).Single();
        while (Manifest.Read(manifest).Tables.ContainsKey(table))
        {
            await File.WriteAllBytesAsync(manifest, (await File.ReadAllBytesAsync(manifest, Token))[..^1], Token);
        }

        if (!hasTable)
        {
            File.Delete(Path.Combine(Index, TableFile.NameOf(table)));
        }

        IndexRepairResult result = await RepairAsync();

        Assert.Empty(_named);
        Assert.Equal(hasTable, result.Losses.IsEmpty);
        await CheckAsync(result);
    }

    [Theory]
    [InlineData("wal-location*", false)]
    [InlineData("wal-location*", true)]
    [InlineData("cairn-log*", false)]
    [InlineData("cairn-log*", true)]
    public async Task A_log_outside_the_drive_is_recognized_by_its_stamp(string lost, bool isRepaired)
    {
        await _drive.DisposeAsync();
        _drive = new CopiedDrive(hasWalDirectory: true);
        await WriteAsync(isCrash: true);
        Array.ForEach(_drive.List(lost), File.Delete);
        if (isRepaired)
        {
            await DriveRepair.RunAsync(_drive.Folder, [_drive.WalDirectory!], static (_, _) => { }, static _ => { }, Token);
        }

        await _drive.ReopenAsync();

        Assert.Equal(DriveState.Online, _drive.Drive.State);
        await _drive.StopAsync();
        await CheckAsync(await RepairAsync());
        Assert.Empty(_named);
    }

    [Fact]
    public async Task A_log_that_a_repair_has_not_found_is_kept()
    {
        await _drive.DisposeAsync();
        _drive = new CopiedDrive(hasWalDirectory: true);
        await WriteAsync(isCrash: true);
        Array.ForEach(_drive.List("wal-location*"), File.Delete);
        byte[] log = await File.ReadAllBytesAsync(_drive.List("log-*")[^1], Token);

        Assert.NotEmpty((await RepairAsync()).Losses.Records);
        await _drive.ReopenAsync();

        string kept = Assert.Single(Directory.GetDirectories(_drive.WalDirectory!, "*.replaced-*"));
        Assert.Equal(log, await File.ReadAllBytesAsync(Directory.GetFiles(kept, "log-*").Max(StringComparer.Ordinal)!, Token));
    }

    [Theory]
    [InlineData(IndexFamily.Heads)]
    [InlineData(IndexFamily.Shards)]
    public async Task A_repair_names_what_an_earlier_one_has_lost(IndexFamily family)
    {
        await WriteAsync(isCrash: false);
        DeleteTables(family);
        IndexRepairResult first = await RepairAsync();
        Dictionary<RegisterKey, KeyDamage> named = new(_named);

        IndexRepairResult second = await RepairAsync();

        Assert.True(second.Losses.IsEmpty);
        Assert.NotEmpty(named);
        Assert.Equal(named, _named);
        Assert.Empty(first.Earlier.Ranges);
        Assert.Equal(family == IndexFamily.Heads, second.Earlier.Ranges.Count > 0);
        Assert.False(second.Earlier.WasRecovering);
    }

    [Fact]
    public async Task A_repair_reports_a_log_that_a_start_has_found_missing()
    {
        await WriteAsync(isCrash: true);
        Array.ForEach(_drive.List("log-*"), File.Delete);
        await _drive.ReopenAsync();
        await _drive.StopAsync();

        Assert.True((await RepairAsync()).Earlier.WasRecovering);
    }

    [Fact]
    public async Task A_repair_that_crashed_between_its_renames_starts_again()
    {
        await WriteAsync(isCrash: true);
        Directory.CreateDirectory(Path.Combine(_drive.Folder, "retained", "new"));
        Directory.Move(Index, Path.Combine(_drive.Folder, "retained", "previous"));

        IndexRepairResult result = await RepairAsync();

        Assert.True(result.Losses.IsEmpty);
        await CheckAsync(result);
        IndexRepair.DeleteOldIndexes(_drive.Folder);
        Assert.Empty(Directory.GetFileSystemEntries(Path.Combine(_drive.Folder, "retained")));
        await CheckAsync(result);
    }

    [Fact]
    public async Task A_canceled_repair_changes_no_file_of_the_index()
    {
        await WriteAsync(isCrash: true);
        string[] before = DescribeIndex();
        using CancellationTokenSource stop = new();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => DriveRepair.RunAsync(_drive.Folder, [], static (_, _) => { }, _ => stop.Cancel(), stop.Token));

        Assert.Equal(before, DescribeIndex());
        Assert.Empty(Directory.GetFileSystemEntries(Path.Combine(_drive.Folder, "retained")));
    }

    [Fact]
    public async Task The_shards_that_an_older_release_was_rescuing_are_retained()
    {
        await WriteAsync(isCrash: false);
        Directory.Delete(Index, recursive: true);
        DataId data = _drive.NextData();
        byte[] key = ShardRow.Key(data);
        byte[] row = new ShardRow { Referrers = [], IsInline = true, Inline = "rescued"u8.ToArray() }.Encode(key);
        string retained = Directory.CreateDirectory(Path.Combine(_drive.Folder, "retained")).FullName;
        await File.WriteAllBytesAsync(
            Path.Combine(retained, "pack-7ffffffeffffffff"), [.. PackEntry.EncodeHeader(key, row.Length), .. row], Token);

        await RepairAsync();

        await _drive.ReopenAsync();
        Assert.Equal("rescued"u8.ToArray(), await _drive.ReadShardAsync(data));
    }

    public ValueTask DisposeAsync() => _drive.DisposeAsync();

    private static RegisterKey KeyOf(int number) => DriveFixture.Key("k" + number);

    private static void CopyTree(string source, string target)
    {
        foreach (string path in Directory.GetFiles(source, "*", SearchOption.AllDirectories))
        {
            string copy = Path.Combine(target, Path.GetRelativePath(source, path));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(path, copy);
        }
    }

    private string[] DescribeIndex() => [.. _drive.Describe().Where(line => line.StartsWith(Index + "/", StringComparison.Ordinal))];

    private void DeleteTables(IndexFamily family)
    {
        foreach (TableFile table in TableInventory.Read(Index).Tables.Where(table => table.Family == family))
        {
            File.Delete(Path.Combine(Index, TableFile.NameOf(table.Number)));
        }
    }

    /// <summary>Does what the collector does, on a stopped drive.</summary>
    private async Task MoveShardsAsync(string[] packs)
    {
        const long Target = 1000;
        NumberedFiles files = new(Index, PackStore.Prefix);
        List<IndexChange> changes = [.. files.List().Select(old => new IndexChange(IndexFamily.Shards, PackRow.Key(old), default, true))];
        HashSet<DataId> live = [.. _live.Values.Select(value => value.Entry.Data[0])];
        List<byte> moved = [];
        foreach ((byte[] key, _, ReadOnlyMemory<byte> value) in new PackScan(Index).ListEntries())
        {
            if (live.Remove(DataId.Read(key)))
            {
                moved.AddRange(PackEntry.EncodeHeader(key, value.Length));
                changes.Add(new IndexChange(IndexFamily.Shards, key, new PackPlace(Target, moved.Count, value.Length).Encode(), false));
                moved.AddRange(value.Span);
            }
        }

        byte[] row = PackRow.Encode(PackRow.Key(Target), moved.Count, moved.Count);
        await File.WriteAllBytesAsync(Path.Combine(Index, files.NameOf(Target)), [.. moved], Token);
        _drive.WriteToTables([.. changes, new IndexChange(IndexFamily.Shards, PackRow.Key(Target), row, false)]);
        Array.ForEach(packs, File.Delete);
    }

    /// <summary>Writes all keys, and then overwrites and deletes some of them in another table or in the log.</summary>
    private async Task WriteAsync(bool isCrash)
    {
        await _drive.ReopenAsync();
        for (int number = 0; number < KeyCount; number++)
        {
            await PutAsync(number, Sizes[number % Sizes.Length], seed: number);
        }

        await _drive.ReopenAsync();
        for (int number = 0; number < Sizes.Length; number++)
        {
            await PutAsync(number, Sizes[number], seed: KeyCount + number);
            RegisterKey key = KeyOf(number + 6);
            Ballot ballot = _drive.NextBallot();
            await _drive.PutAsync(key, DriveFixture.Tombstone(DriveFixture.NullEntry(ballot, ""), ballot));
            await Expect.Ok(_drive.Drive.ForgetAsync(key, VersionId.Null, ballot, Token));
            _live.Remove(key);
        }

        if (isCrash)
        {
            _drive.Copy();
            await _drive.SwitchToCopyAsync();
        }

        await _drive.StopAsync();
    }

    private async Task PutAsync(int number, int size, int seed)
    {
        byte[] content = DriveFixture.Bytes(size, (byte)seed);
        bool isFile = size == Sizes[^1];
        DataId data = isFile ? await _drive.SealShardAsync(content) : _drive.NextData();
        RegisterEntry entry = DriveFixture.NullEntry(_drive.NextBallot(), "write " + seed, data);
        await _drive.PutAsync(KeyOf(number), entry, isFile ? null : content);
        _live[KeyOf(number)] = (entry, content);
    }

    private Task<IndexRepairResult> RepairAsync()
    {
        _named.Clear();
        return DriveRepair.RunAsync(_drive.Folder, [], (key, damage) => _named[key] = damage, static _ => { }, Token);
    }

    /// <summary>Checks that each key is as it was written or is named, and that none has gone back in time.</summary>
    private async Task CheckAsync(IndexRepairResult result)
    {
        await using OfflineDrive drive = await OfflineDrive.OpenAsync(_drive.Folder);
        foreach (RegisterKey key in Enumerable.Range(0, KeyCount).Select(KeyOf))
        {
            byte[]? row = await drive.Index.GetAsync(IndexFamily.Heads, key.Encoded);
            StoredEntry? found = row is null ? null : RegisterHead.Decode(key.Encoded.Span, row).Current;
            bool isLive = _live.TryGetValue(key, out (RegisterEntry Entry, byte[] Content) live);
            string name = $"{Encoding.UTF8.GetString(key.Name.Span)} after {result.Losses.Ranges.Count} lost ranges";
            Assert.True(found is null ? !isLive || _named.ContainsKey(key) : isLive && found.Birth == live.Entry.Birth, name);
            if (found is not null && !(_named.TryGetValue(key, out KeyDamage damage) && damage == KeyDamage.ShardLost))
            {
                byte[] id = ShardRow.Key(live.Entry.Data[0]);
                byte[]? stored = await drive.Index.GetAsync(IndexFamily.Shards, id);
                ShardRow shard = ShardRow.Decode(id, stored);
                Assert.True(shard.IsInline ? shard.Inline.Span.SequenceEqual(live.Content) : shard.FileLength == live.Content.Length, name);
                Assert.Equal(key, Assert.Single(shard.Referrers).Key);
            }
        }
    }
}

using Cairn.Drives.Bays;
using Cairn.Drives.Index;
using Cairn.Drives.Index.Log;
using Cairn.Drives.Index.RocksDb.Tables;
using Cairn.Drives.Inspection;
using Cairn.Drives.Mounting;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Xunit;

namespace Cairn.UnitTests.Drives;

// Damages the tables of a real drive that hold the rows on which the whole store depends.
public sealed class HeadCopyTests : IAsyncDisposable
{
    private static readonly RegisterKey User = DriveFixture.Key("user", RegisterSpace.Documents);
    private static readonly RegisterKey Segment = DriveFixture.Key("1", RegisterSpace.Changes);
    private static readonly RegisterKey Photo = DriveFixture.Key("photo");

    private readonly CopiedDrive _drive = new(hasWalDirectory: false);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Index => Path.Combine(_drive.Folder, "index");

    [Theory]
    [InlineData(1, IndexFamily.Heads, false)]
    [InlineData(2, IndexFamily.Heads, true)]
    [InlineData(3, IndexFamily.Journal, true)]
    public async Task A_damaged_table_costs_no_bucket_and_no_document(int seed, IndexFamily family, bool isDeleted)
    {
        Random random = new(seed);
        Dictionary<RegisterKey, string?> expected = [];
        for (int write = 0; write < 40; write++)
        {
            if (write % 20 == 0)
            {
                await _drive.ReopenAsync();
                await SetAsync(Photo, "photo");
            }

            RegisterKey key = DriveFixture.Key($"k{random.Next(6)}", random.Next(2) == 0 ? RegisterSpace.Buckets : RegisterSpace.Documents);
            expected[key] = random.Next(3) == 0 ? null : new string((char)('a' + random.Next(26)), random.Next(1, 2000));
            await SetAsync(key, expected[key]);
        }

        await DamageNewestAsync(family, isDeleted);
        LostRange[] ranges = await RepairAsync();

        foreach ((RegisterKey key, string? body) in expected)
        {
            Assert.Equal(body ?? "", DriveFixture.Show(await _drive.ReadAsync(key)));
        }

        Assert.DoesNotContain(ranges, range => range.Overlaps([], [(byte)RegisterSpace.Fallbacks]));
    }

    [Fact]
    public async Task Copies_are_usable_before_the_first_start_after_a_repair()
    {
        await _drive.ReopenAsync();
        await SetAsync(User, "alice");
        await DamageNewestAsync(IndexFamily.Journal, isDeleted: true);
        await DriveRepair.RunAsync(_drive.Folder, [], static (_, _) => { }, static _ => { }, Token);
        await DamageNewestAsync(IndexFamily.Heads);

        LostRange[] ranges = await RepairAsync();

        Assert.Equal("alice", DriveFixture.Show(await _drive.ReadAsync(User)));
        Assert.DoesNotContain(ranges, range => range.Covers(User));
    }

    [Fact]
    public async Task Segments_of_the_change_log_stay_in_the_range()
    {
        await _drive.ReopenAsync();
        await SetAsync(Segment, "changes");
        await SetAsync(User, "alice");
        await DamageNewestAsync(IndexFamily.Heads);

        LostRange[] ranges = await RepairAsync();

        Assert.Contains(ranges, range => range.Covers(Segment));
        Assert.DoesNotContain(ranges, range => range.Covers(User));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_copy_does_not_revive_what_an_older_release_has_deleted(bool startsBeforeDamage)
    {
        RegisterKey added = DriveFixture.Key("added", RegisterSpace.Documents);
        await _drive.ReopenAsync();
        await SetAsync(User, "alice");
        await _drive.StopAsync();
        StoredEntry entry = new(_drive.NextBallot(), true, false, EntryValue.Of(DriveFixture.NullEntry(_drive.NextBallot(), "bob")));
        _drive.WriteToTables(
        [
            new(IndexFamily.Heads, User.Encoded, default, true),
            new(IndexFamily.Heads, added.Encoded, new RegisterHead { Entries = [entry] }.Encode(added.Encoded.Span), false),
            new(IndexFamily.System, LogCheckpoint.Key, new LogCheckpoint(Guid.NewGuid(), 99, NeedsFile: false).Encode(), false),
        ]);
        if (startsBeforeDamage)
        {
            await _drive.ReopenAsync();
        }

        await DamageNewestAsync(IndexFamily.Heads);
        LostRange[] ranges = await RepairAsync();

        Assert.Equal("", DriveFixture.Show(await _drive.ReadAsync(User)));
        Assert.Equal(startsBeforeDamage ? "bob" : "", DriveFixture.Show(await _drive.ReadAsync(added)));
        Assert.Equal(!startsBeforeDamage, Array.Exists(ranges, range => range.Covers(added)));
    }

    [Fact]
    public async Task A_lost_range_outlives_the_loss_of_its_row_and_the_inspection_names_it()
    {
        await _drive.ReopenAsync();
        await SetAsync(Photo, "photo");
        await DamageNewestAsync(IndexFamily.Heads, isDeleted: true);
        await RepairAsync();
        await _drive.StopAsync();
        foreach (TableFile table in TableInventory.Read(Index).Tables.Where(table => table.Family == IndexFamily.System))
        {
            File.Delete(Path.Combine(Index, TableFile.NameOf(table.Number)));
        }

        Assert.Contains(await RepairAsync(), range => !range.IsOfStatus && range.Covers(Photo));

        await _drive.StopAsync();
        await using OfflineDrive offline = await OfflineDrive.OpenAsync(_drive.Folder);
        DriveDefect defect = Assert.Single((await offline.InspectAsync(readsShards: false, Token)).Defects);
        Assert.Equal(DriveDefectKind.LostRange, defect.Kind);
        Assert.Contains("/photo", defect.What, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_repair_leaves_a_refused_drive_refused()
    {
        await _drive.ReopenAsync();
        await SetAsync(Photo, "photo");
        DriveStatus refused = new(DriveStage.Refused, IsComplete: true, DriveCleanup.Release, new DriveId(Guid.NewGuid()));
        DriveId id = _drive.Drive.Id;
        await _drive.StopAsync();
        _drive.WriteToTables(
        [
            .. StatusRows.Encode(id, refused, hasLostRanges: false)
                .Append((Key: StatusRows.RestoredKey, Row: SystemRow.EncodeMark(StatusRows.RestoredKey)))
                .Select(row => new IndexChange(IndexFamily.System, row.Key, row.Row, row.Row is null)),
        ]);
        await DamageNewestAsync(IndexFamily.Heads);

        await DriveRepair.RunAsync(_drive.Folder, [], static (_, _) => { }, static _ => { }, Token);

        await using OfflineDrive offline = await OfflineDrive.OpenAsync(_drive.Folder);
        Assert.Equal(refused, offline.Status);
    }

    public ValueTask DisposeAsync() => _drive.DisposeAsync();

    private async Task SetAsync(RegisterKey key, string? body)
    {
        Ballot ballot = _drive.NextBallot();
        RegisterEntry entry = DriveFixture.NullEntry(ballot, body ?? "");
        await _drive.PutAsync(key, body is null ? DriveFixture.Tombstone(entry, ballot) : entry);
        if (body is null)
        {
            await Expect.Ok(_drive.Drive.ForgetAsync(key, VersionId.Null, ballot, Token));
        }
    }

    private async Task DamageNewestAsync(IndexFamily family, bool isDeleted = false)
    {
        await _drive.StopAsync();
        long number = TableInventory.Read(Index).Tables.Where(table => table.Family == family).Max(table => table.Number);
        string path = Path.Combine(Index, TableFile.NameOf(number));
        byte[] bytes = await File.ReadAllBytesAsync(path, Token);
        bytes[30] ^= 1;
        await File.WriteAllBytesAsync(path, bytes, Token);
        if (isDeleted)
        {
            File.Delete(path);
        }
    }

    private async Task<LostRange[]> RepairAsync()
    {
        await DriveRepair.RunAsync(_drive.Folder, [], static (_, _) => { }, static _ => { }, Token);
        await _drive.ReopenAsync();
        return [.. ((DriveBay)_drive.Drive).Drive!.Damage.Ranges];
    }
}

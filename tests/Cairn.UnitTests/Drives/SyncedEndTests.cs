using Cairn.Drives;
using Cairn.Drives.Index;
using Cairn.Drives.Index.Log;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Losses;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.TestSupport.Drives;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cairn.UnitTests.Drives;

// Opens real indexes after a crash, with damage to the end of the log or to the record of that end.
public sealed class SyncedEndTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("zeroed")]
    [InlineData("truncated")]
    [InlineData("older")]
    public async Task A_drive_whose_log_has_lost_its_end_recovers_the_period_after_its_last_intact_write(string damage)
    {
        await using CopiedDrive drive = new(hasWalDirectory: damage == "older");
        await drive.ReopenAsync();
        RegisterEntry kept = await drive.PutAsync(DriveFixture.Key("key"), DriveFixture.NullEntry(drive.NextBallot(), "kept"));
        string log = Assert.Single(drive.List("log-*"));
        byte[] older = await File.ReadAllBytesAsync(log, Token);
        await drive.PutAsync(DriveFixture.Key("key"), DriveFixture.NullEntry(drive.NextBallot(), "overwritten"));
        drive.Copy();
        await drive.SwitchToCopyAsync();
        byte[] bytes = await File.ReadAllBytesAsync(log, Token);
        int lost = bytes.AsSpan().CommonPrefixLength(older);
        bytes.AsSpan(lost).Clear();
        await File.WriteAllBytesAsync(log, damage switch { "zeroed" => bytes, "truncated" => bytes[..(lost + 5)], _ => older }, Token);

        await drive.ReopenAsync();

        Assert.Equal(DriveState.Recovering, drive.Drive.State);
        LossReport report = LossReport.Decode(
            await Expect.Ok(drive.Drive.ListMissedAsync(LossReport.Mark, after: null, limit: 2, Token)), isRecovering: true);
        BallotWindow period = BallotWindow.All with { After = kept.Ballot };
        Assert.Equal(new LossReport(period, period), report);
    }

    [Fact]
    public void A_missing_newest_file_is_a_loss()
    {
        using ScratchDrives scratch = new(1);
        NumberedFiles files = new(scratch.Root, IndexLog.FilePrefix);
        LogCheckpoint checkpoint = new(LogCheckpoint.NewOpening(), FirstFile: 1, NeedsFile: true);
        using (IndexLog log = new(files, new LogEnd(1, 0, 0, IsLossy: false), fileBytes: 1) { Opening = checkpoint.Opening })
        {
            log.Append(LogRecord.EncodePadding(log.NextSequence));
            log.Append(LogRecord.EncodePadding(log.NextSequence));
        }

        LogSelection before = Select();
        Assert.True(before.IsWhole(files));
        files.Delete(2);
        Assert.False(Select().IsWhole(files));

        // An opening asks twice, and must not read the files again.
        Assert.True(before.IsWhole(files));

        LogSelection Select() => LogSelection.Read(files, _ => checkpoint.Encode(), isExternal: false);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_log_that_a_full_drive_began_after_a_clean_stop_is_lost_only_if_it_is_missing(bool isDeleted)
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        await fixture.PutAsync(IndexFamily.Heads, "a");
        await fixture.PutAsync(IndexFamily.Heads, "b");
        await fixture.CloseAsync();
        await using (RocksDbIndex full = await fixture.OpenAsync(RocksDbMode.LogOnly))
        {
            IndexBatch batch = new();
            batch.Delete(IndexFamily.Heads, IndexFixture.Key("a"));
            await full.WriteAsync(batch);
        }

        Array.ForEach(isDeleted ? Directory.GetFiles(fixture.Folder, "log-*") : [], File.Delete);
        await fixture.ReopenAsync();

        Assert.Equal(isDeleted, fixture.WasLossy);
    }

    // An older release leaves the record of an earlier opening, whose sequence numbers can be higher.
    [Theory]
    [InlineData("deleted")]
    [InlineData("emptied")]
    [InlineData("flipped")]
    [InlineData("older")]
    [InlineData("of another opening")]
    [InlineData("not writable")]
    public async Task Damage_to_the_record_of_the_end_is_no_loss(string damage)
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        await fixture.PutAsync(IndexFamily.Heads, "a");
        byte[] older = await File.ReadAllBytesAsync(Path.Combine(fixture.Folder, SyncedEnd.FileName), Token);
        await fixture.PutAsync(IndexFamily.Heads, "b");

        await fixture.CrashAsync(folder =>
        {
            string path = Path.Combine(folder, SyncedEnd.FileName);
            File.Delete(path);
            if (damage == "not writable")
            {
                Directory.CreateDirectory(path);
            }
            else if (damage == "of another opening")
            {
                using SafeFileHandle file = File.OpenHandle(path, FileMode.CreateNew, FileAccess.Write);
                new SyncedEnd(LogCheckpoint.NewOpening(), LogFile: 1, NextSequence: 1000, Keys: default).Write(file);
            }
            else if (damage != "deleted")
            {
                // This byte belongs to the sequence number.
                older[25] ^= (byte)(damage == "flipped" ? 1 : 0);
                File.WriteAllBytes(path, damage == "emptied" ? [] : older);
            }
        });

        Assert.False(fixture.WasLossy);
        Assert.Equal("value of b", await fixture.GetAsync(IndexFamily.Heads, "b"));
        await fixture.PutAsync(IndexFamily.Heads, "c");
    }
}

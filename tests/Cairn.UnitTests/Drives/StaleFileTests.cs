using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Format;
using Cairn.Drives.Index;
using Cairn.Drives.Mounting;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Xunit;

namespace Cairn.UnitTests.Drives;

// Overlays copies of a real drive from different moments. The result must open as the last of them.
public sealed class StaleFileTests
{
    private const int KeyCount = 8;

    // A shard of these sizes is stored in a table, in a pack, and in a file.
    private static readonly int[] Sizes = [100, 4000, 5000];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static RegisterKey Key => DriveFixture.Key("key");

    public static TheoryData<int> Seeds => [.. Enumerable.Range(0, 8)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Overlaid_copies_open_as_the_last_one(int seed)
    {
        bool isCrash = (seed & 2) != 0;
        bool hasCheckpoint = (seed & 4) == 0;
        await using CopiedDrive drive = new(hasWalDirectory: (seed & 1) != 0);
        Dictionary<DataId, byte[]> shards = await WriteAndCopyAsync(drive, new Random(seed));
        if (isCrash && !hasCheckpoint)
        {
            // Without a checkpoint, only a new ballot distinguishes the log of a crash from all stale ones.
            await drive.ReopenAsync();
            await drive.PrepareAsync(Key, drive.NextBallot());
        }

        string[] expected = await ShowAsync(drive);
        if (!isCrash)
        {
            await drive.StopAsync();
        }

        drive.Copy();
        await drive.SwitchToCopyAsync();
        if (!hasCheckpoint)
        {
            drive.RemoveCheckpoint();
        }

        string[] files = drive.Describe();
        List<string> rows = await ReadOfflineAsync(drive);
        Assert.Equal(files, drive.Describe());

        await drive.ReopenAsync();
        Assert.Equal(DriveState.Online, drive.Drive.State);
        Assert.Equal(expected, await ShowAsync(drive));
        foreach ((DataId data, byte[] content) in shards)
        {
            Assert.Equal(content, await drive.ReadShardAsync(data));
        }

        await WaitForSweepAsync(drive, shards.Values.Count(content => content.Length == Sizes[^1]));
        await drive.StopAsync();
        Assert.Empty(drive.List("*log-*"));
        Assert.Single(drive.List("MANIFEST-*"));
        Assert.Equal(rows, await ReadOfflineAsync(drive));
    }

    [Fact]
    public async Task Shard_in_the_copy_of_a_stopped_drive_is_swept()
    {
        await using CopiedDrive drive = new(hasWalDirectory: false);
        await drive.ReopenAsync();
        await drive.PutAsync(Key, DriveFixture.NullEntry(drive.NextBallot(), "old", await drive.SealShardAsync([1])));
        await drive.StopAsync();
        drive.Copy();
        await drive.ReopenAsync();
        await DeleteAsync(drive, Key);
        await drive.StopAsync();
        drive.Copy();
        await drive.SwitchToCopyAsync();

        await drive.ReopenAsync();
        await WaitForSweepAsync(drive, 0);
    }

    [Theory]
    [InlineData("healed")]
    [InlineData("overwritten")]
    [InlineData("")]
    public async Task Log_without_a_checkpoint_or_a_new_ballot_is_judged_by_its_registers(string last)
    {
        await using CopiedDrive drive = new(hasWalDirectory: false);
        await drive.ReopenAsync();
        Ballot missed = drive.NextBallot();
        await drive.PrepareAsync(DriveFixture.Key("other"), drive.NextBallot());
        await drive.ReopenAsync();
        await drive.PutAsync(Key, DriveFixture.NullEntry(missed, "healed"));
        drive.Copy();
        if (last != "healed")
        {
            await drive.PutAsync(Key, DriveFixture.NullEntry(drive.NextBallot(), last));
            if (last == "")
            {
                await DeleteAsync(drive, Key);
            }

            await drive.StopAsync();
            drive.Copy();
        }

        await drive.SwitchToCopyAsync();
        drive.RemoveCheckpoint();
        await drive.ReopenAsync();
        Assert.Equal((DriveState.Online, last), (drive.Drive.State, DriveFixture.Show(await drive.ReadAsync(Key))));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Log_that_has_moved_on_without_its_index_is_kept_unread_and_the_drive_recovers(bool wasStopped)
    {
        await using CopiedDrive drive = new(hasWalDirectory: true);
        await drive.ReopenAsync();
        if (wasStopped)
        {
            await drive.StopAsync();
        }

        drive.Copy();
        await drive.ReopenAsync();
        await drive.PutAsync(Key, DriveFixture.NullEntry(drive.NextBallot(), "later"));
        string path = Assert.Single(drive.List("log-*"));
        byte[] log = await File.ReadAllBytesAsync(path, Token);
        await drive.SwitchToCopyAsync("drive");
        await File.WriteAllBytesAsync(path, log, Token);

        await drive.ReopenAsync();
        Assert.Equal(DriveState.Recovering, drive.Drive.State);
        Assert.Empty((await drive.ReadAsync(Key)).Entries);
        Assert.Equal(log, await File.ReadAllBytesAsync(Assert.Single(drive.List("unused-log-*")), Token));
    }

    [Theory]
    [InlineData(0, DriveState.Online, "later")]
    [InlineData(1, DriveState.Recovering, "")]
    public async Task Log_without_a_checkpoint_must_continue_the_mark(int skipped, DriveState state, string shown)
    {
        await using CopiedDrive drive = new(hasWalDirectory: true);
        await ReopenAndMarkAsync();
        await drive.StopAsync();
        drive.Copy();
        for (int run = 0; run <= skipped; run++)
        {
            await ReopenAndMarkAsync();
        }

        await drive.PutAsync(Key, DriveFixture.NullEntry(drive.NextBallot(), "later"));
        string path = Assert.Single(drive.List("log-*"));
        byte[] log = await File.ReadAllBytesAsync(path, Token);
        await drive.SwitchToCopyAsync("drive");
        await File.WriteAllBytesAsync(path, log, Token);

        Assert.Equal((state, shown), await OpenWithoutCheckpointAsync(drive));
        Assert.Equal(2 - skipped, ((DriveBay)drive.Drive).Drive!.Marks.Testify().Runs[^1].Count);

        async Task ReopenAndMarkAsync()
        {
            await drive.ReopenAsync();
            await ((DriveBay)drive.Drive).Drive!.Marks.AdvanceAsync();
        }
    }

    // The purge raises no counter, because a later tombstone has been purged before.
    [Theory]
    [InlineData(false, DriveState.Recovering)]
    [InlineData(true, DriveState.Online)]
    public async Task Stale_purge_does_not_erase_a_later_write(bool isCommitInLog, DriveState state)
    {
        await using CopiedDrive drive = new(hasWalDirectory: false);
        await drive.ReopenAsync();
        Ballot ballot = drive.NextBallot();
        RegisterEntry tombstone = DriveFixture.Tombstone(DriveFixture.NullEntry(ballot, ""), ballot);
        await drive.AcceptAsync(Key, tombstone);
        await DeleteAsync(drive, DriveFixture.Key("other"));
        await (isCommitInLog ? drive.ReopenAsync() : drive.CommitAsync(Key, tombstone));
        await (isCommitInLog ? drive.CommitAsync(Key, tombstone) : drive.ReopenAsync());
        await Expect.Ok(drive.Drive.ForgetAsync(Key, VersionId.Null, ballot, Token));
        drive.Copy();
        await drive.PutAsync(Key, DriveFixture.NullEntry(drive.NextBallot(), "new"));
        await drive.StopAsync();
        drive.Copy();
        await drive.SwitchToCopyAsync();

        Assert.Equal((state, "new"), await OpenWithoutCheckpointAsync(drive));
    }

    [Fact]
    public async Task Eviction_before_a_crash_is_not_taken_for_a_stale_purge()
    {
        await using CopiedDrive drive = new(hasWalDirectory: false);
        await drive.ReopenAsync();
        await drive.PutAsync(Key, DriveFixture.NullEntry(drive.NextBallot(), "moved", drive.NextData()), [1]);
        await drive.ReopenAsync();
        await Expect.Ok(drive.Drive.EvictAsync(Key, Token));
        drive.Copy();
        await drive.SwitchToCopyAsync();

        Assert.Equal((DriveState.Online, ""), await OpenWithoutCheckpointAsync(drive));
    }

    [Fact]
    public async Task Neither_of_two_logs_of_unknown_age_is_replayed()
    {
        await using CopiedDrive drive = new(hasWalDirectory: false);
        await drive.ReopenAsync();
        RegisterEntry entry = DriveFixture.NullEntry(drive.NextBallot(), "committed");
        await drive.PrepareAsync(Key, entry.Ballot);
        await drive.ReopenAsync();
        await drive.AcceptAsync(Key, entry);
        drive.Copy();
        await drive.CommitAsync(Key, entry);
        await drive.ReopenAsync();
        drive.Copy();
        await drive.SwitchToCopyAsync();

        Assert.Equal((DriveState.Recovering, "committed"), await OpenWithoutCheckpointAsync(drive));
    }

    [Fact]
    public async Task Log_that_was_moved_to_the_new_wal_directory_is_replayed()
    {
        await using CopiedDrive drive = new(hasWalDirectory: true);
        await drive.ReopenAsync();
        await drive.PutAsync(Key, DriveFixture.NullEntry(drive.NextBallot(), "kept"));
        drive.Copy();
        await drive.SwitchToCopyAsync();
        Directory.Move(drive.WalDirectory!, drive.WalDirectory + "2");
        Directory.CreateDirectory(drive.WalDirectory!);
        drive.WalDirectory += "2";

        await drive.ReopenAsync();
        Assert.Equal((DriveState.Online, "kept"), (drive.Drive.State, DriveFixture.Show(await drive.ReadAsync(Key))));
    }

    [Fact]
    public void Stale_formatting_marker_does_not_make_a_used_drive_look_empty()
    {
        using ScratchDrives scratch = new(1);
        Directory.CreateDirectory(Path.Combine(scratch.Paths[0], "documents"));
        File.WriteAllBytes(Path.Combine(scratch.Paths[0], DriveFormatter.MarkName), []);
        Assert.Equal(DriveFinding.Unusable, DriveProber.Probe(scratch.Paths[0]).Finding);
    }

    /// <returns>The shards that the drive holds in the end.</returns>
    private static async Task<Dictionary<DataId, byte[]>> WriteAndCopyAsync(CopiedDrive drive, Random random)
    {
        Dictionary<string, (DataId, byte[])> live = [];
        await drive.ReopenAsync();
        for (int step = 0; step < 60; step++)
        {
            string name = "k" + random.Next(KeyCount);
            int choice = random.Next(40);
            if (choice < 2 || step == 10)
            {
                drive.Copy();
            }
            else if (choice == 2)
            {
                await drive.ReopenAsync();
            }
            else if (choice < 12)
            {
                await DeleteAsync(drive, DriveFixture.Key(name));
                live.Remove(name);
            }
            else
            {
                byte[] content = DriveFixture.Bytes(Sizes[random.Next(Sizes.Length)], (byte)step);
                bool isFile = content.Length == Sizes[^1];
                DataId data = isFile ? await drive.SealShardAsync(content) : drive.NextData();
                RegisterEntry entry = DriveFixture.NullEntry(drive.NextBallot(), "step " + step, data);
                await drive.PutAsync(DriveFixture.Key(name), entry, isFile ? null : content);
                live[name] = (data, content);
            }
        }

        return live.Values.ToDictionary();
    }

    private static async Task<(DriveState State, string Shown)> OpenWithoutCheckpointAsync(CopiedDrive drive)
    {
        drive.RemoveCheckpoint();
        await drive.ReopenAsync();
        return (drive.Drive.State, DriveFixture.Show(await drive.ReadAsync(Key)));
    }

    private static async Task DeleteAsync(CopiedDrive drive, RegisterKey key)
    {
        Ballot ballot = drive.NextBallot();
        await drive.PutAsync(key, DriveFixture.Tombstone(DriveFixture.NullEntry(ballot, ""), ballot));
        await Expect.Ok(drive.Drive.ForgetAsync(key, VersionId.Null, ballot, Token));
    }

    private static Task<string[]> ShowAsync(CopiedDrive drive) => Task.WhenAll(Enumerable.Range(0, KeyCount).Select(
        async number => DriveFixture.Show(await drive.ReadAsync(DriveFixture.Key("k" + number)))));

    private static async Task<List<string>> ReadOfflineAsync(CopiedDrive drive)
    {
        await using OfflineDrive offline = await OfflineDrive.OpenAsync(drive.Folder);
        Assert.False(offline.IsDoubted);
        List<string> rows = [];
        using IIndexCursor cursor = offline.Index.OpenCursor(IndexFamily.Heads, default, [0xff]);
        while (cursor.MoveNext())
        {
            rows.Add(Convert.ToHexString(cursor.Value));
        }

        return rows;
    }

    private static async Task WaitForSweepAsync(CopiedDrive drive, int liveFiles)
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(1));
        while (drive.List("*").Count(path => path.Contains("/shards/", StringComparison.Ordinal)) != liveFiles)
        {
            Assert.False(limit.IsCancellationRequested, "The stale shard files were not removed.");
            await Task.Delay(TimeSpan.FromMilliseconds(10), Token);
        }
    }
}

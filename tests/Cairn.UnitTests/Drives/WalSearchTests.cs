using Cairn.Drives;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.TestSupport.Drives;
using Xunit;

namespace Cairn.UnitTests.Drives;

/// <summary>Damages the files that lead to the log of a drive that has crashed with its latest write only in that log.</summary>
public sealed class WalSearchTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("wal-location", false)]
    [InlineData("wal-location", true)]
    [InlineData("cairn-log", false)]
    [InlineData("cairn-log", true)]
    public async Task Log_is_found_although_a_file_without_a_checked_copy_is_damaged(string name, bool isRepaired)
    {
        await using CopiedDrive drive = new(hasWalDirectory: true);
        await drive.ReopenAsync();
        Random random = new(1);
        foreach (string kind in isRepaired ? ["delete"] : FileDamages.Kinds)
        {
            await WriteAndCrashAsync(drive, kind);
            Array.ForEach(drive.List("*.new"), File.Delete);
            FileDamages.Apply(Assert.Single(drive.List(name)), kind, [], random);
            if (isRepaired)
            {
                await DriveRepair.RunAsync(drive.Folder, [drive.WalDirectory!], static (_, _) => { }, static _ => { }, Token);
                await using OfflineDrive repaired = await OfflineDrive.OpenAsync(drive.Folder);
                Assert.Empty((await repaired.InspectAsync(readsShards: false, Token)).Defects);
            }

            await AssertKeptAsync(drive, kind);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Older_checked_copy_of_the_location_does_not_hide_the_log_from_a_command(bool wasExternal)
    {
        await using CopiedDrive drive = new(hasWalDirectory: wasExternal);
        await drive.ReopenAsync();
        string copy = Assert.Single(drive.List("wal-location.new"));
        byte[] older = await File.ReadAllBytesAsync(copy, Token);
        drive.WalDirectory = wasExternal ? null : Path.Combine(drive.Source, "wal");
        await drive.ReopenAsync();
        await WriteAndCrashAsync(drive, "kept");
        await File.WriteAllBytesAsync(copy, older, Token);

        await using (OfflineDrive offline = await OfflineDrive.OpenAsync(drive.Folder))
        {
            Assert.False(offline.IsDoubted);
            Assert.Equal(drive.WalDirectory, Path.GetDirectoryName(offline.LogFolder));
        }

        await AssertKeptAsync(drive, "kept");
    }

    [Fact]
    public async Task Location_of_a_neighbor_does_not_lead_to_its_log()
    {
        using ScratchDrives scratch = new(2);
        scratch.WalDirectory = Path.Combine(scratch.Root, "wal");
        await (await scratch.OpenAsync()).DisposeAsync();
        string[] files = [.. scratch.Paths.Select(path => Path.Combine(path, "wal-location"))];
        File.Delete(files[0] + ".new");
        File.Copy(files[1], files[0], overwrite: true);

        await using (OfflineDrive offline = await OfflineDrive.OpenAsync(scratch.Paths[0]))
        {
            Assert.Equal(offline.Format.Drive.ToString(), Path.GetFileName(offline.LogFolder));
        }

        await using LocalDriveSet drives = await scratch.OpenAsync();
        Assert.All(drives.Bays, bay => Assert.Equal(DriveState.Online, bay.State));
    }

    [Fact]
    public async Task Any_flipped_bit_in_either_file_still_leads_to_the_log()
    {
        await using CopiedDrive drive = new(hasWalDirectory: true);
        await drive.ReopenAsync();
        await WriteAndCrashAsync(drive, "kept");
        Array.ForEach(drive.List("*.new"), File.Delete);
        string folder = Assert.Single(Directory.GetDirectories(drive.WalDirectory!));
        using DriveThreads threads = new("test", count: 1, limit: 8);
        foreach (string file in drive.List("wal-location").Concat(drive.List("cairn-log")))
        {
            byte[] original = await File.ReadAllBytesAsync(file, Token);
            for (int bit = 0; bit < 8 * original.Length; bit++)
            {
                byte[] flipped = [.. original];
                flipped[bit / 8] ^= (byte)(1 << (bit % 8));
                await using (FileStream stream = File.OpenWrite(file))
                {
                    await stream.WriteAsync(flipped, Token);
                }

                Assert.Equal(folder, (await FoundLog.FindAsync(new(drive.Folder, threads), [drive.WalDirectory!])).Folder);
            }

            await File.WriteAllBytesAsync(file, original, Token);
        }
    }

    private static async Task WriteAndCrashAsync(CopiedDrive drive, string key)
    {
        await drive.PutAsync(DriveFixture.Key(key), DriveFixture.NullEntry(drive.NextBallot(), key));
        drive.Copy();
        await drive.SwitchToCopyAsync();
    }

    private static async Task AssertKeptAsync(CopiedDrive drive, string key)
    {
        await drive.ReopenAsync();
        Assert.Equal((DriveState.Online, key), (drive.Drive.State, DriveFixture.Show(await drive.ReadAsync(DriveFixture.Key(key)))));
    }
}

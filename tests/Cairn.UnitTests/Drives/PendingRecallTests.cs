using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Drives.Commit;
using Cairn.Drives.Index;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Disks;
using Xunit;

namespace Cairn.UnitTests.Drives;

public sealed class PendingRecallTests
{
    private static readonly RocksDbSizes Sizes = new() { CacheBytes = 8 << 20, WriteBufferBytes = 2 << 20 };

    [Fact]
    public async Task Pending_values_are_found_without_a_scan_after_crashes_and_shutdowns()
    {
        await using CopiedDrive drive = new(hasWalDirectory: false);
        Random random = new(1);
        HashSet<RegisterKey> pending = [];
        for (int run = 0; run < 3; run++)
        {
            await drive.ReopenAsync();
            for (int write = 0; write < 40; write++)
            {
                RegisterKey key = DriveFixture.Key("key" + random.Next(50));
                RegisterEntry entry = DriveFixture.NullEntry(drive.NextBallot(), new string('x', 1000));
                await drive.AcceptAsync(key, entry with { AloneSince = write % 2 == 0 ? entry.Ballot : null });
                pending.Add(key);
                if (random.Next(3) > 0)
                {
                    await drive.CommitAsync(key, entry);
                    pending.Remove(key);
                }
            }

            if (run != 1)
            {
                drive.Copy();
                await drive.SwitchToCopyAsync();
            }

            await ExpectNoScanAsync(drive, pending);
        }
    }

    // An older release deletes the checkpoint if it opens a crashed index, and leaves it otherwise.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task After_writes_of_an_older_release_the_heads_are_scanned_once_and_a_rebuild_forgets_its_position(
        bool keepsCheckpoint)
    {
        await using CopiedDrive drive = new(hasWalDirectory: false);
        await drive.ReopenAsync();
        await drive.StopAsync();
        RegisterKey key = DriveFixture.Key("untracked");
        RegisterEntry entry = DriveFixture.NullEntry(drive.NextBallot(), "text");
        RegisterHead head = new() { Entries = [new StoredEntry(entry.Ballot, false, false, EntryValue.Of(entry))] };
        IndexBatch batch = new();
        batch.Put(IndexFamily.Heads, key.Encoded, head.Encode(key.Encoded.Span));
        byte[] identity = SystemRow.EncodeIdentity(drive.Drive.Id, isRecovering: true);
        batch.Put(IndexFamily.System, SystemRow.IdentityKey, identity);
        batch.Put(IndexFamily.System, RecoveryKeys.Rebuild, RebuildRow.Encode(new(default) { Position = key }));
        batch.Delete(IndexFamily.System, SystemRow.CleanKey);
        drive.WriteToTables(batch.Changes);
        if (!keepsCheckpoint)
        {
            drive.RemoveCheckpoint();
        }

        await drive.ReopenAsync();
        while (!((DriveBay)drive.Drive).Drive!.IsPendingKnown)
        {
            await Task.Yield();
        }

        Assert.Equal(key, Assert.Single(drive.Drive.FindPending(TimeSpan.Zero)).Key);
        Assert.Null(drive.Drive.Rebuild!.Position);
        await ExpectNoScanAsync(drive, [key]);
    }

    [Fact]
    public async Task A_log_only_opening_ignores_the_checkpoint_of_a_rebuild()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        DriveId id = new(Guid.NewGuid());
        RebuildCheckpoint stale = new(Ballot.Zero) { Position = DriveFixture.Key("z") };
        IndexBatch batch = new();
        batch.Put(IndexFamily.System, SystemRow.IdentityKey, SystemRow.EncodeIdentity(id, isRecovering: true));
        batch.Put(IndexFamily.System, RecoveryKeys.Rebuild, RebuildRow.Encode(stale));
        await fixture.Index.WriteAsync(batch);
        await fixture.CloseAsync();
        await using RocksDbIndex index = await fixture.OpenAsync(RocksDbMode.LogOnly);

        RebuildCheckpoint loaded = (await DriveStanding.LoadAsync(index, id)).Rebuild!;

        Assert.Null(loaded.Position);
        Assert.Equal(RebuildCheckpoint.InheritAll().Inherited, loaded.Inherited);
    }

    [Fact]
    public void A_damaged_block_ends_the_recall_until_the_drive_is_reopened()
    {
        World world = new(1);
        world.Run(async () =>
        {
            SimDriveFixture drive = await SimDriveFixture.StartAsync(world);
            await drive.PutAsync(DriveFixture.Key("damaged"), DriveFixture.NullEntry(drive.NextBallot(), "text"));
            await drive.AcceptAsync(DriveFixture.Key("pending"), DriveFixture.NullEntry(drive.NextBallot(), "text"));
            IndexRow intact = drive.Disk.Tables.Table(IndexFamily.Heads).First();
            IndexRow damaged = intact with { IsRotten = true };
            drive.Disk.Tables.Replace(IndexFamily.Heads, intact, damaged);

            await drive.CrashAsync();
            await world.DelayAsync(TimeSpan.FromHours(1));

            Assert.Equal([DriveFault.Corrupt], drive.Reported);
            Assert.NotNull(drive.Drive.RecallAge);
            drive.Disk.Tables.Replace(IndexFamily.Heads, damaged, intact);
            await drive.ReopenAsync();
            await world.DelayAsync(TimeSpan.FromSeconds(1));
            Assert.Single(drive.Drive.FindPending(TimeSpan.Zero));
            await drive.DisposeAsync();
        });
    }

    private static async Task ExpectNoScanAsync(CopiedDrive drive, HashSet<RegisterKey> pending)
    {
        await drive.StopAsync();
        using RocksDbEnvironment environment = new(Sizes);
        using DriveThreads threads = new("test", 1, limit: 64);
        RocksDbSettings settings = new()
        {
            Environment = environment,
            Path = Path.Combine(drive.Folder, "index"),
            IsPendingHead = RegisterHead.IsPending,
        };
        await using CountingIndex index = new(await RocksDbIndex.OpenAsync(settings, threads));
        List<RegisterKey> recalled = [];

        Assert.True(await PendingRecall.TryRunAsync(index, RecallAsync, default));

        Assert.Equal(0, index.Scans);
        Assert.Equal(pending.Order(), recalled.Order());

        ValueTask<DriveFault> RecallAsync(FaultOperation operation)
        {
            recalled.Add(operation.Register.GetValueOrDefault());
            return new(DriveFault.None);
        }
    }
}

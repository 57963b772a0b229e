using Cairn.Drives;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Objects.Healing;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Cairn.TestSupport.Simulation;
using Cairn.UnitTests.Objects.Commit;
using Xunit;

namespace Cairn.UnitTests.Objects.Aged;

/// <remarks>Healing prepares a register only to write a version again on all drives, so the tests count prepares.</remarks>
public sealed class ManyVersionsTests
{
    private static readonly RegisterKey Key = QuorumFixture.Key("busy");

    [Fact]
    public void A_rebuild_of_more_versions_than_a_page_holds_writes_to_no_other_drive() => Run(async store =>
    {
        const int Count = 1020;
        await store.MakeBucketAsync();
        await WriteVersionsAsync(store, Count);
        await store.ReplaceAsync(0);

        await HealAsync(store);

        Assert.Equal(Count, await CountVersionsAsync(store.Drives[0]));
        Assert.Equal(0, store.Drives.Sum(drive => drive.CallsOf("Prepare")));
    });

    [Fact]
    public void A_drive_that_missed_many_versions_gets_them_without_writes_to_other_drives() => Run(async store =>
    {
        const int Count = 60;
        store.Drives[0].IsOffline = true;
        await WriteVersionsAsync(store, Count);
        store.Drives[0].IsOffline = false;

        await HealAsync(store);

        Assert.Equal(Count, await CountVersionsAsync(store.Drives[0]));
        Assert.Equal(0, store.Drives.Sum(drive => drive.CallsOf("Prepare")));
    });

    [Fact]
    public void A_journal_with_more_lines_for_one_key_than_a_message_holds_is_read_in_pages() => Run(async store =>
    {
        (IDrive source, DriveId missing) = (store.Drives[1].Inner, store.Drives[0].Id);
        IEnumerable<Ballot> ballots = Enumerable.Range(0, MissedWrite.MaxPageLines + 5).Select(_ => store.Engine.Clock.Next());
        foreach (Ballot[] batch in ballots.Chunk(200))
        {
            await QuorumFixture.AllAsync<DriveFault>([.. batch.Select(ballot =>
                source.CommitAsync(new CommitRequest(Key, new VersionId(ballot), ballot, [missing]), default).AsTask())]);
        }

        Assert.Equal(MissedWrite.MaxPageLines, (await source.ListMissedAsync(missing, null, 1, default)).Value.Count);
        await HealAsync(store);

        Assert.Empty((await source.ListMissedAsync(missing, null, 1, default)).Value);
    });

    // RocksDB steps over each deleted row until a compaction. The simulated index does not, so this checks the seek.
    [Fact]
    public void Removing_the_newest_version_does_not_search_among_those_removed_before()
    {
        World world = new(1);
        world.Run(async () =>
        {
            await using SimDriveFixture drive = await SimDriveFixture.StartAsync(world);
            List<RegisterEntry> versions = [];
            for (int version = 0; version < 3; version++)
            {
                versions.Add(await drive.PutAsync(Key, DriveFixture.VersionEntry(drive.NextBallot(), "text")));
            }

            await drive.PutAsync(Key, DriveFixture.Tombstone(versions[2], drive.NextBallot()));
            await drive.PutAsync(Key, DriveFixture.Tombstone(versions[1], drive.NextBallot()));

            Assert.Equal(VersionRow.Key(Key, versions[1].Birth), drive.Disk.OpenedIndex!.LastCursorStart);
            Assert.Equal(versions[0].Slot, (await drive.ReadAsync(Key)).Entries.First(entry => !entry.IsRemoved).Slot);
        });
    }

    private static void Run(Func<QuorumFixture, Task> scenario) => QuorumFixture.Run(4, scenario, seeds: 1);

    private static async Task WriteVersionsAsync(QuorumFixture store, int count)
    {
        for (int version = 0; version < count; version++)
        {
            Assert.True((await store.WriteAsync(Key, "text", isVersion: true)).IsOk);
        }

        await store.SettleAsync();
    }

    private static async Task HealAsync(QuorumFixture store)
    {
        Array.ForEach(store.Drives, drive => drive.Calls.Clear());
        Healer healer = new(store.Engine, new HealOptions());
        healer.OnDriveChanged();
        for (int minute = 0; minute < 30 && !healer.GetStatus().IsWhole; minute++)
        {
            await store.DelayAsync(TimeSpan.FromMinutes(1));
        }

        Assert.True(healer.GetStatus().IsWhole);
    }

    private static async Task<int> CountVersionsAsync(FaultyDrive drive)
    {
        ListRequest all = new() { Space = Key.Space, Bucket = Key.Bucket, AllVersions = true, Limit = 10_000 };
        return (await drive.ListAsync(all, default)).Value.Rows.Single().Entries.Count(entry => entry.IsCommitted);
    }
}

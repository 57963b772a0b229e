using Cairn.Drives;
using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;
using Cairn.UnitTests.Objects.Commit;
using Cairn.UnitTests.Objects.Data;
using Xunit;

namespace Cairn.UnitTests.Objects.Healing;

/// <summary>
/// Drives are taken away while values are written and removed, and come back or are replaced; then what the drive itself
/// holds is looked at, not what the quorum makes of it.
/// </summary>
[Trait("suite", "slow")]
public sealed class DriveHealingTests
{
    private static readonly DriveId Predecessor = QuorumFixture.IdOf(90);

    [Fact]
    public void Returned_drive_gets_what_it_missed_and_removals_are_not_undone() => QuorumFixture.Run(4, async store =>
    {
        Healer healer = new(store.Engine, new HealOptions());
        RegisterKey kept = QuorumFixture.Key("kept");
        RegisterKey gone = QuorumFixture.Key("gone");
        await store.WriteAsync(gone, "old");
        await store.SettleAsync();
        FaultyDrive away = store.Drives[1];
        away.IsOffline = true;
        await store.WriteAsync(kept, "new");
        await RemoveAsync(store, gone);
        await store.SettleAsync();

        away.IsOffline = false;
        healer.OnDriveChanged();
        await store.DelayAsync(TimeSpan.FromSeconds(10));

        Assert.Equal(["new"], await TextsOnAsync(away, kept));
        Assert.Empty(await TextsOnAsync(away, gone));
        Assert.Empty(await JournalOfAsync(store, away));
        Assert.True(healer.GetStatus().IsWhole);
    });

    [Fact]
    public void A_missed_write_is_healed_although_its_commit_is_slow() => QuorumFixture.Run(4, async store =>
    {
        Healer healer = new(store.Engine, new HealOptions());
        RegisterKey key = QuorumFixture.Key("a");
        store.Drives[0].Miss(("Accept", 1));
        Array.ForEach(store.Drives, drive => drive.Hang("Commit"));
        await store.WriteAsync(key, "one");
        await store.DelayAsync(TimeSpan.FromSeconds(1.5));
        Array.ForEach(store.Drives, drive => drive.Release());
        await store.DelayAsync(TimeSpan.FromSeconds(10));

        Assert.Equal(["one"], await TextsOnAsync(store.Drives[0], key));
        Assert.True(healer.GetStatus().IsWhole);
    });

    // Regression: the minute was counted from the beginning of the run, which may go on for long, since what another drive
    // holds for this one cannot be read.
    [Fact]
    public void A_drive_that_was_emptied_during_a_run_rests_for_its_own_minute() => QuorumFixture.Run(4, async store =>
    {
        Healer healer = new(store.Engine, new HealOptions());
        DriveHandle target = store.Engine.Drives.Single(drive => drive.Id == store.Drives[0].Id);
        await store.WriteAsync(QuorumFixture.Key("a"), "one");
        store.Drives[1].Refuse = asked => asked == "ListMissed" ? DriveFault.Io : DriveFault.None;
        healer.OnDriveChanged();
        await store.DelayAsync(TimeSpan.FromSeconds(110));
        store.Drives[1].Refuse = null;
        await store.ReplaceAsync(0);
        healer.OnDriveChanged();
        await store.DelayAsync(TimeSpan.FromSeconds(20));
        Assert.Equal(DriveState.Recovering, target.State);
        Assert.False(target.IsAcceptor);
        await store.DelayAsync(TimeSpan.FromSeconds(150));
        Assert.Equal(DriveState.Online, target.State);
    });

    [Theory]
    [InlineData(5_000)]
    [InlineData(3_000_000)]
    public void Returned_drive_gets_its_own_shards(int size) => QuorumFixture.Run(4, async store =>
    {
        Healer healer = new(store.Engine, new HealOptions());
        RegisterKey key = QuorumFixture.Key("data");
        FaultyDrive away = store.Drives[2];
        away.IsOffline = true;
        DataId data = await PutAsync(store, key, size);
        await store.SettleAsync();
        away.IsOffline = false;
        healer.OnDriveChanged();
        await store.DelayAsync(TimeSpan.FromSeconds(10));

        Assert.True((await ReadBackAsync(store, away, data)).Value > 0);
        Assert.Equal(1, healer.GetStatus().Drives[2].Objects);
    });

    [Fact]
    public void Replaced_drive_votes_only_after_it_was_rebuilt() => QuorumFixture.Run(4, async store =>
    {
        RegisterKey[] keys = await PutAndReplaceAsync(store, 40, 2_000);
        FaultyDrive replaced = store.Drives[0];
        Healer healer = new(store.Engine, new HealOptions());
        healer.OnDriveChanged();
        await store.DelayAsync(TimeSpan.FromSeconds(20));
        Assert.Equal(DriveState.Recovering, replaced.State);
        await store.DelayAsync(TimeSpan.FromSeconds(120));

        Assert.Equal(DriveState.Online, replaced.State);
        foreach (RegisterKey key in keys)
        {
            RegisterEntry entry = Assert.Single((await ViewOnAsync(replaced, key)).Entries);
            Assert.True(entry.IsCommitted);
            Assert.True((await ReadBackAsync(store, replaced, entry.Data[0])).Value > 0);
        }

        Assert.True(healer.GetStatus().IsWhole);
    });

    // Regression: the other drives were those that had been connected when the rebuild began. A value that these had missed
    // was not brought, and the new drive voted without it.
    [Fact]
    public void Replaced_drive_votes_only_after_enough_others_were_gone_through() => QuorumFixture.Run(4, async store =>
    {
        RegisterKey key = QuorumFixture.Key("kept");
        await store.MakeBucketAsync();
        store.Drives[1].IsOffline = true;
        Assert.True((await store.WriteAsync(key, "value")).IsOk);
        await store.SettleAsync();
        store.Drives[1].IsOffline = false;
        await store.ReplaceAsync(0);
        Array.ForEach(store.Drives[2..], drive => drive.IsOffline = true);
        store.Drives[1].RefuseList = _ =>
        {
            Array.ForEach(store.Drives[2..], drive => drive.IsOffline = false);
            return DriveFault.None;
        };
        DriveHealing healing = new(store.Engine, store.Engine.HandleOf(store.Drives[0].Id), new HealOptions(), onRangeEnded: () => { });
        healing.Want();
        await store.DelayAsync(TimeSpan.FromMinutes(3));
        Assert.Equal(DriveState.Online, store.Drives[0].State);
        Assert.Equal(["value"], await TextsOnAsync(store.Drives[0], key));
    });

    // Regression: a node that had not heard yet of a replaced drive noted what the new one missed under the name of the old
    // one, where nobody looked any more.
    [Fact]
    public void Successor_gets_what_was_noted_for_its_predecessor() => QuorumFixture.Run(
        4,
        async store =>
        {
            Healer healer = new(store.Engine, new HealOptions());
            RegisterKey key = QuorumFixture.Key("kept");
            FaultyDrive successor = store.Drives[1];
            successor.IsOffline = true;
            RegisterValue written = (await store.WriteAsync(key, "new")).Value!;
            await store.SettleAsync();
            successor.IsOffline = false;
            List<MissedWrite> lines = await JournalOfAsync(store, successor);
            foreach (FaultyDrive drive in store.Drives.Where(drive => drive != successor))
            {
                await drive.ClearMissedAsync(lines, default);
                await drive.CommitAsync(new CommitRequest(key, written.Slot, written.Ballot, [Predecessor]), default);
            }

            healer.OnDriveChanged();
            await store.DelayAsync(TimeSpan.FromSeconds(10));

            Assert.Equal(["new"], await TextsOnAsync(successor, key));
            Assert.Empty(await JournalOfAsync(store, Predecessor));
        },
        relayout: layout => new StoreLayout(
            layout.Epoch, layout.Drives, layout.Width, layout.StandardParity, layout.ReducedParity, layout.Table.ToArray())
        {
            Former = [new FormerDrive(Predecessor, layout.Drives.ToList().FindIndex(drive => drive.Id == QuorumFixture.IdOf(1)))],
        });

    [Fact]
    public void Damaged_shard_is_replaced_where_it_lies() => QuorumFixture.Run(4, async store =>
    {
        Healer healer = new(store.Engine, new HealOptions());
        RegisterKey key = QuorumFixture.Key("data");
        DataId data = await PutAsync(store, key, 2_000_000);
        await store.SettleAsync();
        FaultyDrive damaged = store.Drives[3];
        store.LoseFile(3, data);

        store.Engine.Repairs.Add(new RepairTicket(key, VersionId.Null));
        await store.DelayAsync(TimeSpan.FromSeconds(5));

        Assert.True((await ReadBackAsync(store, damaged, data)).Value > 0);
        Assert.Equal(1, healer.GetStatus().Repaired);
    });

    // One object that is lost must not keep the drive from counting for all others. It knows the version all the same, so that
    // nobody can take an older one for the current one.
    [Fact]
    public void Rebuild_names_what_it_cannot_restore_and_makes_the_drive_whole_in_all_else() => QuorumFixture.Run(4, async store =>
    {
        Healer healer = new(store.Engine, new HealOptions());
        await store.MakeBucketAsync();
        RegisterKey lost = QuorumFixture.Key("data");
        DataId data = await PutAsync(store, lost, 2_000_000);
        DataId other = await PutAsync(store, QuorumFixture.Key("other"), 1_000_000);
        await store.SettleAsync();
        await store.ReplaceAsync(0);
        store.LoseFile(1, data);
        store.LoseFile(2, data);
        healer.OnDriveChanged();
        await store.DelayAsync(TimeSpan.FromMinutes(3));
        Assert.Equal(["bucket/data"], await new LostVersions(store.Engine).ReadNamesAsync(10, default));
        Assert.Equal(DriveState.Online, store.Drives[0].State);
        Assert.True((await ReadBackAsync(store, store.Drives[0], other)).Value > 0);
        Assert.Equal(["value"], await TextsOnAsync(store.Drives[0], lost));
        Assert.Equal(DriveFault.NotFound, (await ReadBackAsync(store, store.Drives[0], data)).Fault);
    });

    // As after a loose cable: their errors look like those of shards that are gone.
    [Fact]
    public void Shard_that_was_given_up_is_restored_when_the_others_can_be_read_again() => QuorumFixture.Run(4, async store =>
    {
        Healer healer = new(store.Engine, new HealOptions());
        await store.MakeBucketAsync();
        DataId data = await PutAsync(store, QuorumFixture.Key("data"), 2_000_000);
        await store.SettleAsync();
        await store.ReplaceAsync(0);
        foreach (FaultyDrive drive in store.Drives[1..3])
        {
            drive.Refuse = static operation => operation == "OpenShard" ? DriveFault.Io : DriveFault.None;
        }

        healer.OnDriveChanged();
        await store.DelayAsync(TimeSpan.FromMinutes(3));
        Assert.Equal(DriveState.Online, store.Drives[0].State);
        Array.ForEach(store.Drives, static drive => drive.Refuse = null);
        await store.DelayAsync(TimeSpan.FromMinutes(20));
        Assert.True((await ReadBackAsync(store, store.Drives[0], data)).Value > 0);
    });

    // What is only away comes back: the drive must have its shard then, and does not count before.
    [Fact]
    public void Rebuild_waits_for_shards_that_are_on_drives_that_are_away() => QuorumFixture.Run(4, async store =>
    {
        Healer healer = new(store.Engine, new HealOptions());
        await store.MakeBucketAsync();
        DataId data = await PutAsync(store, QuorumFixture.Key("data"), 2_000_000);
        await store.SettleAsync();
        await store.ReplaceAsync(0);
        store.LoseFile(1, data);
        store.Drives[2].Refuse = static operation => operation == "OpenShard" ? DriveFault.Timeout : DriveFault.None;
        healer.OnDriveChanged();
        await store.DelayAsync(TimeSpan.FromMinutes(3));
        Assert.Equal(DriveState.Recovering, store.Drives[0].State);
        store.Drives[2].Refuse = null;
        await store.DelayAsync(TimeSpan.FromMinutes(3));
        Assert.Equal(DriveState.Online, store.Drives[0].State);
        Assert.True((await ReadBackAsync(store, store.Drives[0], data)).Value > 0);
    });

    // Regression: it was open for a bucket that the others had closed for ever. After a few such drives a write that comes very
    // late would have been acknowledged into a bucket that is gone.
    [Fact]
    public void Replaced_drive_is_closed_for_buckets_that_were_deleted() => QuorumFixture.Run(4, async store =>
    {
        Healer healer = new(store.Engine, new HealOptions());
        await store.MakeBucketAsync();
        BucketGate closed = new(new BucketId(8), Attempt: 1, IsClosed: true);
        foreach (FaultyDrive drive in store.Drives)
        {
            Assert.Equal(DriveFault.None, await drive.SetBucketGateAsync(closed, default));
        }

        await store.ReplaceAsync(0);
        healer.OnDriveChanged();
        await store.DelayAsync(TimeSpan.FromMinutes(3));
        Assert.Equal(DriveState.Online, store.Drives[0].State);
        Assert.Equal([closed], (await store.Drives[0].Inner.ListBucketGatesAsync(null, 10, default)).Value);
    });

    /// <summary>
    /// The next pass finds the value on the drive: that it is there does not say that it was read back, and the line of
    /// the journal is all that still tells of it.
    /// </summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Shard_that_is_lost_before_it_was_read_back_is_brought_again(int losses) => QuorumFixture.Run(4, async store =>
    {
        Healer healer = new(store.Engine, new HealOptions());
        RegisterKey key = QuorumFixture.Key("data");
        FaultyDrive away = store.Drives[2];
        away.IsOffline = true;
        DataId data = await PutAsync(store, key, 3_000_000);
        await store.SettleAsync();
        away.IsOffline = false;
        int left = losses;
        away.LoseAnswer = operation =>
        {
            if (operation == "Seal" && left-- > 0)
            {
                _ = LoseLaterAsync();
            }

            return false;
        };
        healer.OnDriveChanged();
        await store.DelayAsync(TimeSpan.FromMinutes(5));

        Assert.True(left < 0);
        Assert.True((await ReadBackAsync(store, away, data)).Value > 0);
        Assert.Equal(1, healer.GetStatus().Drives[2].Objects);

        async Task LoseLaterAsync()
        {
            int accepts = away.CallsOf("Accept");
            while (away.CallsOf("Accept") == accepts)
            {
                await store.DelayAsync(TimeSpan.FromMicroseconds(50));
            }

            store.LoseFile(2, data);
        }
    });

    /// <summary>Puts so many values, and replaces the first drive by an empty one.</summary>
    private static async Task<RegisterKey[]> PutAndReplaceAsync(QuorumFixture store, int count, int size)
    {
        RegisterKey[] keys = [.. Enumerable.Range(0, count).Select(i => QuorumFixture.Key("key" + i))];
        await store.MakeBucketAsync();
        foreach (RegisterKey key in keys)
        {
            if (size > 0)
            {
                await PutAsync(store, key, size);
            }
            else
            {
                Assert.True((await store.WriteAsync(key, "value")).IsOk);
            }
        }

        await store.SettleAsync();
        await store.ReplaceAsync(0);
        return keys;
    }

    internal static async Task<DataId> PutAsync(QuorumFixture store, RegisterKey key, int size)
    {
        byte[] content = new byte[size];
        new Random(size).NextBytes(content);
        using MemoryBody body = new(content);
        ObjectResult<StagedData> staged = await store.Engine.Data.StageAsync(
            key, StorageClasses.Standard, seal: null, body, default);
        Assert.True(staged.IsOk);
        ObjectResult<RegisterValue> written = await store.Quorum.WriteAsync(
            key,
            new RegisterDraft
            {
                Slot = VersionId.Null,
                Body = PlainRecords.Encode("value", staged.Value.Piece),
                Staged = staged.Value,
            },
            default);
        Assert.True(written.IsOk);
        return staged.Value.Piece.Id;
    }

    private static async Task RemoveAsync(QuorumFixture store, RegisterKey key)
    {
        ObjectResult<RegisterValue?> removed = await store.Quorum.MutateAsync(
            key,
            VersionId.Null,
            _ => MutationDecision.Accept(new RegisterDraft { Slot = VersionId.Null, IsRemoval = true }),
            default);
        Assert.Equal(ObjectError.None, removed.Error);
    }

    // The shard is read at the position that the drive has in the partition of its referrer.
    private static ValueTask<DriveResult<long>> ReadBackAsync(QuorumFixture store, FaultyDrive drive, DataId data)
    {
        var row = store.DiskOf(Array.IndexOf(store.Drives, drive)).Tables.Find(IndexFamily.Shards, ShardRow.Key(data));
        RegisterKey key = row is null ? QuorumFixture.Key("none") : ShardRow.Decode(row.Key, row.Value).Referrers[0].Key;
        return RegisterHealer.ReadBackAsync(
            store.Engine.PartitionOf(key).Drives.Single(replica => replica.Id == drive.Id).Members[0], data);
    }

    private static async Task<RegisterView> ViewOnAsync(FaultyDrive drive, RegisterKey key)
    {
        DriveResult<RegisterView> view = await drive.Inner.ReadAsync(key, VersionId.Null, withInline: false, default);
        Assert.True(view.IsOk);
        return view.Value;
    }

    private static async Task<string[]> TextsOnAsync(FaultyDrive drive, RegisterKey key) =>
    [
        .. (await ViewOnAsync(drive, key)).Entries
            .Where(entry => entry is { IsCommitted: true, IsRemoved: false })
            .Select(entry => PlainRecords.TextOf(entry.Body)),
    ];

    private static Task<List<MissedWrite>> JournalOfAsync(QuorumFixture store, FaultyDrive missing) =>
        JournalOfAsync(store, missing.Id);

    private static async Task<List<MissedWrite>> JournalOfAsync(QuorumFixture store, DriveId missing)
    {
        List<MissedWrite> lines = [];
        foreach (FaultyDrive drive in store.Drives)
        {
            lines.AddRange((await drive.ListMissedAsync(missing, null, 100, default)).Value);
        }

        return lines;
    }
}

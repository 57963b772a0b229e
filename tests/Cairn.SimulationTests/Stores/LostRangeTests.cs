using System.Text;
using Cairn.Drives.Index;
using Cairn.Drives.Registers;
using Cairn.Drives.Salvage;
using Cairn.Objects;
using Cairn.Objects.Healing;
using Cairn.Objects.Listing;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Drives;
using Cairn.TestSupport.Simulation.Stores;
using Xunit;

namespace Cairn.SimulationTests.Stores;

/// <summary>Stores whose drives have lost parts of their indexes.</summary>
[Trait("suite", "gate")]
public sealed class LostRangeTests
{
    private const int Keys = 8;
    private const int EmptyHeadBytes = 28;
    private const string Bucket = StoreScenario.Bucket;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    /// <summary>Each key loses as many heads as the code has parity, and neighboring keys leave one drive unharmed.</summary>
    [Theory]
    [InlineData(2, 1)]
    [InlineData(3, 1)]
    [InlineData(4, 2)]
    public void Drives_with_different_damage_restore_each_other(int drives, int parity) => Run(drives, async s =>
    {
        Content[] contents = await PutAllAsync(s);
        int first = s.World.Random.Next(drives);
        for (int key = 0; key < Keys; key += drives == 2 ? 2 : 1)
        {
            for (int copy = 0; copy < parity; copy++)
            {
                Rot(s.Store.Disks[(first + (key / 2) + copy) % drives], $"k{key}");
            }
        }

        await RepairAsync(s);
        await AwaitRestoredAsync(s);
        for (int key = 0; key < Keys; key++)
        {
            Assert.Equal((ObjectError.None, contents[key]), await s.GetAsync($"k{key}"));
            Assert.All(s.Store.Disks, disk => Assert.True(FindRow(disk, $"k{key}").Value.Length > EmptyHeadBytes));
        }
    });

    [Fact]
    public void Listing_passes_lost_ranges_that_cannot_be_restored_yet() => Run(4, async s =>
    {
        await PutAllAsync(s);
        await s.Store.StopAsync();
        for (int drive = 0; drive < 4; drive++)
        {
            Rot(s.Store.Disks[drive], $"k{2 * drive}");
            await SimIndexRepair.RunAsync(s.Store.Disks[drive], s.Store.Bays[drive].Id);
        }

        await s.Store.StartAsync();
        Assert.Equal(Keys, (await ListAsync(s)).Length);
    });

    [Fact]
    public void Outdated_row_neither_revives_a_deleted_object_nor_an_overwritten_one() => Run(4, async s =>
    {
        await PutAllAsync(s);
        SimDisk[] damaged = [.. s.Store.Disks.Take(2)];
        IndexRow[][] old = [.. damaged.Select(disk => new[] { FindRow(disk, "k1"), FindRow(disk, "k2") })];
        Content newer = s.Contents.Create(100);
        Assert.Equal(ObjectError.None, await s.DeleteAsync("k1"));
        Assert.Equal(ObjectError.None, await s.PutAsync("k2", newer));
        await s.World.DelayAsync(TimeSpan.FromSeconds(20));
        await s.Store.StopAsync();
        for (int drive = 0; drive < damaged.Length; drive++)
        {
            Array.ForEach(old[drive], row => Uncover(damaged[drive], row));
            await SimIndexRepair.RunAsync(damaged[drive], s.Store.Bays[drive].Id);
        }

        await s.Store.StartAsync();
        for (int look = 0; look < 2; look++)
        {
            Assert.Equal(ObjectError.NoSuchKey, (await s.GetAsync("k1")).Error);
            Assert.Equal((ObjectError.None, newer), await s.GetAsync("k2"));
            await AwaitRestoredAsync(s);
        }

        Assert.DoesNotContain("k1", await ListAsync(s));
    });

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(4)]
    public void Drives_that_lose_their_status_need_no_operator(int damaged) => Run(damaged == 1 ? 1 : 4, async s =>
    {
        Content[] contents = await PutAllAsync(s);
        await s.Store.StopAsync();
        s.Store.Disks.Take(damaged).ToList().ForEach(RotStatus);
        await s.Store.StartAsync();
        await AwaitRestoredAsync(s);
        Assert.Equal((ObjectError.None, contents[0]), await s.GetAsync("k0"));
        Assert.Equal(ObjectError.NoSuchKey, (await s.GetAsync("other")).Error);
    });

    /// <summary>No drive votes on k0 and k1, or only the last one does. The outdated drive cannot be pruned before others vote.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Outdated_drive_does_not_hold_up_the_ranges_of_the_others(bool isLastDamaged) => Run(4, async s =>
    {
        Content[] contents = await PutAllAsync(s);
        IReadOnlyList<SimDisk> disks = s.Store.Disks;
        SimSnapshot snapshot = disks[2].TakeSnapshot();
        IndexRow deleted = FindRow(disks[0], "k2");
        Assert.Equal(ObjectError.None, await s.DeleteAsync("k2"));
        await s.World.DelayAsync(TimeSpan.FromSeconds(20));
        await s.Store.StopAsync();
        snapshot.Restore();
        RotStatus(disks[1]);
        Uncover(disks[0], deleted);
        foreach (int drive in isLastDamaged ? (int[])[0, 3] : [0])
        {
            Array.ForEach(["k0", "k1"], key => Rot(disks[drive], key));
            await SimIndexRepair.RunAsync(disks[drive], s.Store.Bays[drive].Id);
        }

        await s.Store.StartAsync();
        await AwaitRestoredAsync(s);
        Assert.Equal((ObjectError.None, contents[0]), await s.GetAsync("k0"));
        Assert.Equal(ObjectError.NoSuchKey, (await s.GetAsync("k2")).Error);
    });

    [Fact]
    public void Witness_that_was_late_does_not_drop_a_write_without_a_commit() => Run(4, async s =>
    {
        await PutAllAsync(s);
        IReadOnlyList<SimDisk> disks = s.Store.Disks;
        SimLogGap late = new(disks[3]);
        Content newer = s.Contents.Create(100);
        Assert.Equal(ObjectError.None, await s.PutAsync("k1", newer));
        await s.World.DelayAsync(TimeSpan.FromSeconds(10));
        late.End();
        await s.Store.StopAsync();
        late.Undo();
        Rot(disks[0], "k1");
        for (int drive = 0; drive < 3; drive++)
        {
            if (drive > 0)
            {
                SimLogGap.UndoCommit(disks[drive], FindRow(disks[drive], "k1"));
                RotStatus(disks[drive]);
            }

            await SimIndexRepair.RunAsync(disks[drive], s.Store.Bays[drive].Id);
        }

        await s.Store.StartAsync();
        await AwaitRestoredAsync(s);
        disks[1].Remove();
        disks[2].Remove();
        Assert.Equal((ObjectError.None, newer), await s.GetAsync("k1"));
    });

    /// <summary>Each log loses a new key, an overwrite or a delete. Two of the logs lose the same one.</summary>
    [Fact]
    public void Gaps_in_all_logs_neither_drop_a_write_nor_revive_a_key() => StoreScenario.Run(
        4,
        async s =>
        {
            Content?[] contents = await PutAllAsync(s);
            int first = s.World.Random.Next(4);
            int shared = s.World.Random.Next(3);
            List<(int Drive, SimLogGap Gap)> gaps = [];
            for (int change = 0; change < 3; change++)
            {
                int[] drives = [.. Enumerable.Range(first + gaps.Count, change == shared ? 2 : 1).Select(drive => drive % 4)];
                int kind = (int)((s.World.Seed + (ulong)change) % 3);
                Assert.Equal(ObjectError.None, kind == 0 ? await s.DeleteAsync($"k{change}") : ObjectError.None);
                await s.World.DelayAsync(TimeSpan.FromSeconds(10));
                contents[change] = kind == 1 ? null : s.Contents.Create(100);
                gaps.AddRange(drives.Zip(await ChangeInGapsAsync(s, drives, $"k{change}", contents[change])));
            }

            await LoseAsync(s, gaps);
            await AwaitRestoredAsync(s);
            s.Store.Disks[first].Remove();
            s.Store.Disks[(first + s.World.Random.Between(1, 3)) % 4].Remove();
            for (int key = 0; key < Keys; key++)
            {
                ObjectError expected = contents[key] is null ? ObjectError.NoSuchKey : ObjectError.None;
                Assert.Equal((expected, contents[key]), await s.GetAsync($"k{key}"));
            }
        },
        seeds: 12);

    /// <summary>Each write is lost on at most two drives. Three periods overlap, and so do those of the first write's holders.</summary>
    [Fact]
    public void Gaps_that_overlap_within_the_parity_need_no_operator() => Run(4, async s =>
    {
        Content[] contents = [.. Enumerable.Range(0, 4).Select(_ => s.Contents.Create(100))];
        (int First, int Last)[] lost = [(0, 0), (0, 0), (1, 2), (2, 2)];
        SimLogGap[] gaps = new SimLogGap[4];
        await s.World.DelayAsync(TimeSpan.FromSeconds(10));
        for (int key = 0; key < contents.Length; key++)
        {
            ForEachDrive(drive => lost[drive].First == key, drive => gaps[drive] = new SimLogGap(s.Store.Disks[drive]));
            Assert.Equal(ObjectError.None, await s.PutAsync($"k{key}", contents[key]));
            await s.World.DelayAsync(TimeSpan.FromMilliseconds(100));
            ForEachDrive(drive => lost[drive].Last == key, drive => gaps[drive].End());
            ForEachDrive(drive => lost[drive].Last == key - 1, drive => gaps[drive].ExtendPeriod());
        }

        await LoseAsync(s, gaps.Index());
        await AwaitRestoredAsync(s);
        Assert.Empty(await ListLostAsync(s));
        s.Store.Disks[2].Remove();
        s.Store.Disks[3].Remove();
        for (int key = 0; key < contents.Length; key++)
        {
            Assert.Equal((ObjectError.None, contents[key]), await s.GetAsync($"k{key}"));
        }

        static void ForEachDrive(Func<int, bool> applies, Action<int> act) => Enumerable.Range(0, 4).Where(applies).ToList().ForEach(act);
    });

    /// <summary>The logs lose a delete on all drives, or on two of them while the other two share another gap.</summary>
    [Theory]
    [InlineData(4)]
    [InlineData(2)]
    public void Gaps_that_allow_two_histories_keep_the_value_and_are_listed(int sharing) => Run(4, async s =>
    {
        Content[] contents = await PutAllAsync(s);
        s.World.NeedsOperator = true;
        int[] drives = [0, 1, 2, 3];
        SimLogGap[] gaps =
        [
            .. await ChangeInGapsAsync(s, drives[sharing..], "k1", contents[1]),
            .. await ChangeInGapsAsync(s, drives[..sharing], "k0", content: null),
        ];
        await LoseAsync(s, drives[sharing..].Concat(drives[..sharing]).Zip(gaps));
        await AcknowledgeAsync(s, "changes of any key since ");
        Assert.Equal((ObjectError.None, contents[0]), await s.GetAsync("k0"));
        Assert.Equal((ObjectError.None, contents[1]), await s.GetAsync("k1"));
    });

    [Fact]
    public void Write_that_three_logs_have_lost_is_listed_and_holds_up_no_other_key() => Run(4, async s =>
    {
        Content[] contents = await PutAllAsync(s);
        s.World.NeedsOperator = true;
        await LoseAsync(s, (await ChangeInGapsAsync(s, [0, 1, 2], "new", s.Contents.Create(100))).Index());
        Assert.True(await s.Store.TryAwaitAsync(() => s.Store.Bays.All(bay => bay.Drive is { Damage.IsEmpty: true }), Timeout));
        Assert.True(await s.Store.TryAwaitWholeAsync(Timeout), s.Store.Condition());
        Assert.Equal((ObjectError.None, contents[0]), await s.GetAsync("k0"));
        Assert.Contains($"{Bucket}/new", (await ListLostAsync(s)).Select(entry => entry.Name));
    });

    /// <summary>The ranges overlap between k2 and k3, and the repairs do not vouch for the keys that they name.</summary>
    [Fact]
    public void Ranges_that_overlap_without_named_keys_serve_again_and_are_listed() => Run(4, async s =>
    {
        Content[] contents = await PutAllAsync(s);
        s.World.NeedsOperator = true;
        await s.Store.StopAsync();
        for (int drive = 0; drive < 4; drive++)
        {
            Rot(s.Store.Disks[drive], $"k{2 + (drive / 2)}");
            await SimIndexRepair.RunAsync(s.Store.Disks[drive], s.Store.Bays[drive].Id);
        }

        await s.Store.StartAsync();
        Assert.True(await s.Store.TryAwaitAsync(() => s.Store.Bays.All(bay => bay.Drive is { Damage.IsEmpty: true }), Timeout));
        Assert.Equal(Keys, (await ListAsync(s)).Length);
        Assert.Equal((ObjectError.None, contents[3]), await s.GetAsync("k3"));
        Assert.NotEmpty(await ListLostAsync(s));
    });

    /// <summary>Each write renews the line that marks the head as damaged, so healing cannot strike the line that it has read.</summary>
    [Fact]
    public void Head_that_is_written_while_it_is_healed_does_not_stay_damaged() => Run(4, async s =>
    {
        await PutAllAsync(s);
        await s.Store.StopAsync();
        SimDisk disk = s.Store.Disks[0];
        SimIndexRepair.Flag(disk, s.Store.Bays[0].Id, FindRow(disk, "k1"));
        await s.Store.StartAsync();
        for (int write = 0; write < 20; write++)
        {
            Assert.Equal(ObjectError.None, await s.PutAsync("k1", s.Contents.Create(100)));
        }

        Assert.True(await s.Store.TryAwaitWholeAsync(Timeout), s.Store.Condition());
        Assert.False(SimIndexRepair.IsFlagged(FindRow(disk, "k1")));
    });

    /// <summary>Each pair of drives loses every other key, and the delete of one. A filter errs for k2, and k4 is empty.</summary>
    [Fact]
    public void Ranges_that_overlap_on_all_drives_are_restored_key_by_key() => Run(4, async s =>
    {
        Content?[] contents = await PutAllAsync(s);
        byte[][] keys = FindKeys(s);
        Content empty = s.Contents.Create(0);
        contents[4] = empty;
        Assert.Equal(ObjectError.None, await s.PutAsync("k4", empty));
        foreach (int key in (int[])[5, 6])
        {
            Assert.Equal(ObjectError.None, await s.DeleteAsync($"k{key}"));
            contents[key] = null;
        }

        await s.World.DelayAsync(TimeSpan.FromSeconds(20));

        // The repair names a key by its shard, which even an empty object must therefore have.
        Assert.Equal(contents.Count(content => content is not null), s.Store.Disks[0].Tables.Table(IndexFamily.Shards).Count);
        await LoseBlocksAsync(
            s, keys, (drive, key) => (drive + key) % 2 == 0 ? KeyDamage.RecordLost : key == 2 ? KeyDamage.MayBeOutdated : null);
        await AwaitRestoredAsync(s);
        Assert.Equal(Keys - 2, (await ListAsync(s)).Length);
        Assert.Empty(await ListLostAsync(s));
        int first = s.World.Random.Next(2);
        s.Store.Disks[first].Remove();
        s.Store.Disks[first + 2].Remove();
        for (int key = 0; key < Keys; key++)
        {
            Assert.Equal((contents[key] is null ? ObjectError.NoSuchKey : ObjectError.None, contents[key]), await s.GetAsync($"k{key}"));
        }
    });

    /// <summary>The blocks may have held only records without shards, on all drives or on those that have lost no object.</summary>
    [Theory]
    [InlineData(0, false)]
    [InlineData(2, false)]
    [InlineData(2, true)]
    public void Range_that_ends_without_proof_is_listed_until_it_is_given_up(int lost, bool doFiltersMatch) => Run(4, async s =>
    {
        await SetVersioningAsync(s, BucketVersioning.Enabled);
        Content[] contents = await PutAllAsync(s);
        s.World.NeedsOperator = true;
        KeyDamage? ofOthers = doFiltersMatch ? KeyDamage.MayBeOutdated : null;
        await LoseBlocksAsync(s, FindKeys(s), (drive, key) => key != 3 ? null : drive < lost ? KeyDamage.RecordLost : ofOthers);
        await AcknowledgeAsync(s, $"records from {Bucket}/k0 to {Bucket}/k7");
        Assert.Equal((ObjectError.None, contents[3]), await s.GetAsync("k3"));
    });

    /// <summary>The head of k3 is lost on all drives, or may be outdated on all of them.</summary>
    [Theory]
    [InlineData(4)]
    [InlineData(0)]
    public void Key_that_the_shards_cannot_decide_keeps_overlapping_ranges(int lost) => Run(4, async s =>
    {
        await PutAllAsync(s);
        await LoseBlocksAsync(
            s, FindKeys(s), (drive, key) => key != 3 ? null : drive < lost ? KeyDamage.RecordLost : KeyDamage.MayBeOutdated);
        Assert.True(await s.Store.TryAwaitAsync(() => s.Store.Bays.All(bay => bay.Drive is { Damage.LacksSources: true }), Timeout));
        Assert.Equal(ObjectError.ReadQuorumLost, (await s.GetAsync("k3")).Error);
    });

    [Fact]
    public void Record_that_every_drive_has_lost_is_not_missing_until_it_is_given_up() => Run(4, async s =>
    {
        await PutAllAsync(s);
        s.Store.Disks.ToList().ForEach(disk => Rot(disk, "k3"));
        await RepairAsync(s);
        await s.World.DelayAsync(TimeSpan.FromMinutes(3));
        Assert.Equal(ObjectError.ReadQuorumLost, (await s.GetAsync("k3")).Error);
        Assert.Equal(ObjectError.None, (await s.GetAsync("k4")).Error);
        Assert.Null(await GiveUpAsync(s, isForced: false));
        await AwaitRestoredAsync(s);
        Assert.Equal(ObjectError.NoSuchKey, (await s.GetAsync("k3")).Error);
    });

    [Fact]
    public void Only_drive_reports_lost_keys_as_damaged_until_they_are_replaced_deleted_or_given_up() => Run(1, async s =>
    {
        Content[] contents = await PutAllAsync(s);
        SimDisk disk = s.Store.Disks[0];
        IndexRow old = FindRow(disk, "k5");
        Assert.Equal(ObjectError.None, await s.PutAsync("k5", s.Contents.Create(100)));
        await s.World.DelayAsync(TimeSpan.FromSeconds(10));
        Array.ForEach(["k1", "k2", "k3", "k4"], key => Rot(disk, key));
        Uncover(disk, old);
        await RepairAsync(s);
        Assert.Equal(Keys, (await ListAsync(s)).Length);
        Assert.Equal(ObjectError.RecordDamaged, await ListStrictlyAsync(s, "k"));
        Assert.Equal(ObjectError.None, await ListStrictlyAsync(s, "k7"));
        Assert.Equal(ObjectError.RecordDamaged, await s.PutAsync("k1", s.Contents.Create(100), mustNotExist: true));
        contents[1] = s.Contents.Create(100);
        Assert.Equal(ObjectError.None, await s.PutAsync("k1", contents[1]));
        (ObjectError completed, contents[2]) = await s.PutPartsAsync("k2", s.Contents.Create(100));
        Assert.Equal(ObjectError.None, completed);
        Assert.Equal(ObjectError.None, await s.DeleteAsync("k3"));
        await s.World.DelayAsync(TimeSpan.FromMinutes(2));
        await s.Store.RestartAsync(losesPower: true);
        await AssertReadsAsync(ObjectError.RecordDamaged, "k4", "k4x", "k5");
        Assert.Equal([$"{Bucket}/k4", $"{Bucket}/k5"], (await ListLostAsync(s)).Skip(1).Select(entry => entry.Name));
        Assert.Null(await GiveUpAsync(s, isForced: false));
        await AssertReadsAsync(ObjectError.NoSuchKey, "k4", "k4x");
        Assert.Empty(await ListLostAsync(s));
        Assert.Equal(ObjectError.None, await s.DeleteAsync("k5"));
        await AwaitRestoredAsync(s);
        Assert.Equal(5, (await ListAsync(s)).Length);

        // The shards of the lost records have been freed.
        Assert.Equal(5, disk.Tables.Table(IndexFamily.Shards).Count);

        async Task AssertReadsAsync(ObjectError expected, params string[] keys)
        {
            foreach (int key in (int[])[0, 1, 2, 6, 7])
            {
                Assert.Equal((ObjectError.None, contents[key]), await s.GetAsync($"k{key}"));
            }

            Assert.Equal(ObjectError.NoSuchKey, (await s.GetAsync("k3")).Error);
            Assert.Equal(ObjectError.NoSuchKey, (await s.GetAsync("k9")).Error);
            foreach (string key in keys)
            {
                Assert.Equal(expected, (await s.GetAsync(key)).Error);
            }
        }
    });

    [Fact]
    public void Only_drive_neither_serves_nor_deletes_older_versions_in_place_of_a_lost_one() => Run(1, async s =>
    {
        await SetVersioningAsync(s, BucketVersioning.Enabled);
        await PutAllAsync(s);
        VersionId older = await FindCurrentAsync(s, 1);
        await PutAllAsync(s);
        Rot(s.Store.Disks[0], "k1");
        await RepairAsync(s);
        Assert.Equal(ObjectError.RecordDamaged, await DeleteVersionAsync(s, "k1", older));
        Assert.Equal(ObjectError.RecordDamaged, (await s.GetAsync("k1")).Error);
        Assert.Equal(ObjectError.None, await s.DeleteAsync("k1"));
        Assert.Equal(ObjectError.NoSuchKey, (await s.GetAsync("k1")).Error);
    });

    /// <summary>The lost block may have held a legal hold for a version that the repair has confirmed by its shard.</summary>
    [Fact]
    public void Only_drive_deletes_no_version_in_a_range_until_it_is_given_up() => Run(1, async s =>
    {
        await SetVersioningAsync(s, BucketVersioning.Enabled);
        Content[] contents = await PutAllAsync(s);
        VersionId version = await FindCurrentAsync(s, 1);
        await s.Store.StopAsync();
        IndexRange range = new(IndexFamily.Heads, FindRow(s.Store.Disks[0], "k1").Key, FindRow(s.Store.Disks[0], "k2").Key);
        await SimIndexRepair.RunAsync(s.Store.Disks[0], s.Store.Bays[0].Id, range);
        await s.Store.StartAsync();
        Assert.Equal((ObjectError.None, contents[1]), await s.GetAsync("k1"));
        Assert.Equal(ObjectError.RecordDamaged, await DeleteVersionAsync(s, "k1", version));
        Assert.Equal(ObjectError.None, await DeleteVersionAsync(s, "k2", await FindCurrentAsync(s, 2)));
        Assert.Null(await GiveUpAsync(s, isForced: false));
        Assert.Equal(ObjectError.None, await DeleteVersionAsync(s, "k1", version));
    });

    [Theory]
    [InlineData(BucketVersioning.Enabled, true)]
    [InlineData(BucketVersioning.Enabled, false)]
    [InlineData(BucketVersioning.Suspended, true)]
    [InlineData(BucketVersioning.Suspended, false)]
    public void Only_drive_does_not_uncover_the_version_below_a_lost_one(BucketVersioning last, bool isRepaired) => Run(1, async s =>
    {
        await SetVersioningAsync(s, BucketVersioning.Enabled);
        await PutAllAsync(s);
        await PutAllAsync(s);
        await SetVersioningAsync(s, last);
        Content[] contents = await PutAllAsync(s);
        IndexRow second = s.Store.Disks[0].Tables.Table(IndexFamily.Versions)[0];
        s.Store.Disks[0].Tables.Replace(IndexFamily.Versions, second, second with { IsRotten = true });
        if (isRepaired)
        {
            await s.Store.CallAsync(store => store.ListVersionsAsync(new VersionQuery { Bucket = Bucket }, default));
            await s.World.DelayAsync(TimeSpan.FromSeconds(10));
        }

        // Otherwise, the commit of this delete is the first to meet the damage.
        ObjectError deleted = await DeleteVersionAsync(s, "k0", await FindCurrentAsync(s, 0));
        await s.World.DelayAsync(TimeSpan.FromMinutes(2));
        Assert.Equal(isRepaired ? ObjectError.RecordDamaged : ObjectError.None, deleted);
        (ObjectError error, Content? content) = await s.GetAsync("k0");
        Assert.Equal(isRepaired ? ObjectError.None : ObjectError.RecordDamaged, error);
        Assert.True(!isRepaired || contents[0].Equals(content));
    });

    [Fact]
    public void Only_drive_keeps_a_bucket_that_may_hold_lost_objects() => Run(1, async s =>
    {
        Assert.Equal(ObjectError.None, await s.PutAsync("k0", s.Contents.Create(100)));
        await s.World.DelayAsync(TimeSpan.FromSeconds(10));
        Rot(s.Store.Disks[0], "k0");
        await RepairAsync(s);
        Assert.Equal(ObjectError.None, await s.DeleteAsync("k0"));
        Assert.Equal(ObjectError.RecordDamaged, await s.Store.CallAsync(store => store.DeleteBucketAsync(Bucket, default)));
    });

    [Fact]
    public void Lost_document_is_neither_absent_nor_created_again_without_force() => Run(1, async s =>
    {
        Assert.True((await s.Store.CallAsync(store => store.Documents.CreateAsync("policy", "deny"u8.ToArray(), default))).IsOk);
        await s.World.DelayAsync(TimeSpan.FromSeconds(10));
        RotWithCopy(s.Store.Disks[0], "policy");
        await RepairAsync(s);
        Assert.Equal(ObjectError.RecordDamaged, (await s.Store.CallAsync(store => store.Documents.ReadAsync("policy", default))).Error);
        Assert.Equal(ObjectError.RecordDamaged, (await s.Store.CallAsync(store => store.Documents.ListAsync("p", "", 9, default))).Error);
        Assert.Equal(
            ObjectError.RecordDamaged,
            (await s.Store.CallAsync(store => store.Documents.CreateAsync("policy", "allow"u8.ToArray(), default))).Error);
        Assert.Equal(ObjectError.None, await s.PutAsync("k0", s.Contents.Create(100)));
        Assert.Contains("--force", await GiveUpAsync(s, isForced: false), StringComparison.Ordinal);
        Assert.Null(await GiveUpAsync(s, isForced: true));
        Assert.Equal(ObjectError.NoSuchDocument, (await s.Store.CallAsync(store => store.Documents.ReadAsync("policy", default))).Error);
    });

    [Fact]
    public void Only_drive_restores_the_record_of_a_bucket_from_its_copy() => Run(1, async s =>
    {
        Content[] contents = await PutAllAsync(s);
        Rot(s.Store.Disks[0], Bucket);
        await RepairAsync(s);
        await s.Store.RestartAsync(losesPower: false);
        Assert.Equal((ObjectError.None, contents[0]), await s.GetAsync("k0"));
        Assert.Empty(await ListLostAsync(s));
    });

    [Fact]
    public void Record_of_a_bucket_that_may_be_outdated_is_not_used_without_force() => Run(1, async s =>
    {
        SimDisk disk = s.Store.Disks[0];
        await PutAllAsync(s);
        IndexRow old = FindRow(disk, Bucket);
        await SetVersioningAsync(s, BucketVersioning.Enabled);
        await s.World.DelayAsync(TimeSpan.FromSeconds(10));
        RotWithCopy(disk, Bucket);
        Uncover(disk, old);
        await RepairAsync(s);
        await s.Store.RestartAsync(losesPower: false);
        Assert.Equal(ObjectError.RecordDamaged, await s.DeleteAsync("k0"));
        Assert.Equal(ObjectError.RecordDamaged, (await s.Store.CallAsync(store => store.ListBucketsAsync("", "", 9, default))).Error);
        Assert.Equal(ObjectError.RecordDamaged, (await s.Store.CallAsync(store => store.CreateBucketAsync(Bucket, default))).Error);
        Assert.Contains("--force", await GiveUpAsync(s, isForced: false), StringComparison.Ordinal);
        Assert.Null(await GiveUpAsync(s, isForced: true));
        Assert.Equal(Keys, (await ListAsync(s)).Length);
    });

    private static void Run(int drives, Func<StoreScenario, Task> steps) => StoreScenario.Run(drives, steps, seeds: 3);

    private static async Task<Content[]> PutAllAsync(StoreScenario s)
    {
        Content[] contents = new Content[Keys];
        for (int key = 0; key < Keys; key++)
        {
            contents[key] = s.Contents.Create(100);
            Assert.Equal(ObjectError.None, await s.PutAsync($"k{key}", contents[key]));
        }

        await s.World.DelayAsync(TimeSpan.FromSeconds(10));
        return contents;
    }

    private static IndexRow FindRow(SimDisk disk, string name) =>
        disk.Tables.Table(IndexFamily.Heads).Single(row => Encoding.UTF8.GetString(row.Key[RegisterKey.HeaderSize..]) == name);

    private static byte[][] FindKeys(StoreScenario s) =>
        [.. Enumerable.Range(0, Keys).Select(key => FindRow(s.Store.Disks[0], $"k{key}").Key)];

    /// <summary>Each drive loses a block that spans all keys. The function gets the numbers of a drive and of a key.</summary>
    private static async Task LoseBlocksAsync(StoreScenario s, byte[][] keys, Func<int, int, KeyDamage?> findDamage)
    {
        await s.Store.StopAsync();
        IndexRange range = new(IndexFamily.Heads, keys[0], (byte[])[.. keys[^1], 0]);
        foreach (int drive in Enumerable.Range(0, s.Store.Disks.Count))
        {
            IEnumerable<(byte[], KeyDamage)> named =
                from key in Enumerable.Range(0, Keys)
                let damage = findDamage(drive, key)
                where damage is not null
                select (keys[key], damage.GetValueOrDefault());
            await SimIndexRepair.LoseBlockAsync(s.Store.Disks[drive], s.Store.Bays[drive].Id, range, named);
        }

        await s.Store.StartAsync();
    }

    private static void Rot(SimDisk disk, string name) =>
        disk.Tables.Replace(IndexFamily.Heads, FindRow(disk, name), FindRow(disk, name) with { IsRotten = true });

    private static void RotWithCopy(SimDisk disk, string name)
    {
        byte[] key = FindRow(disk, name).Key;
        IndexRow copy = disk.Tables.Table(IndexFamily.Journal).Single(row => row.Key.AsSpan().IndexOf(key) >= 0);
        disk.Tables.Replace(IndexFamily.Journal, copy, copy with { IsRotten = true });
        Rot(disk, name);
    }

    private static async Task SetVersioningAsync(StoreScenario s, BucketVersioning versioning) =>
        (await s.Store.CallAsync(store => store.UpdateBucketAsync(Bucket, bucket => bucket with { Versioning = versioning }, default)))
            .Demand();

    private static async Task<VersionId> FindCurrentAsync(StoreScenario s, int key) =>
        (await s.Store.CallAsync(store => store.ListAsync(new ObjectQuery { Bucket = Bucket }, default))).Demand().Objects[key].Version;

    private static async Task<ObjectError> DeleteVersionAsync(StoreScenario s, string key, VersionId version) =>
        (await s.Store.CallAsync(store => store.DeleteAsync(Bucket, key, version, null, default))).Error;

    private static async Task<ObjectError> ListStrictlyAsync(StoreScenario s, string prefix) =>
        (await s.Store.CallAsync(store => store.ListAsync(new ObjectQuery { Bucket = Bucket, Prefix = prefix, IsStrict = true }, default)))
            .Error;

    // The block that had replaced or deleted the row is damaged, so an older table shows through.
    private static void Uncover(SimDisk disk, IndexRow old)
    {
        disk.Tables.Apply([new IndexChange(IndexFamily.Heads, old.Key, old.Value, false)]);
        disk.Tables.Replace(IndexFamily.Heads, old, old with { IsRotten = true, Older = old.Value });
    }

    private static void RotStatus(SimDisk disk) => disk.Tables.Table(IndexFamily.System).ToList()
        .ForEach(row => disk.Tables.Replace(IndexFamily.System, row, row with { IsRotten = true }));

    /// <summary>Writes a key, or deletes it and waits for the purge, while the logs of some drives have a gap.</summary>
    private static async Task<SimLogGap[]> ChangeInGapsAsync(StoreScenario s, int[] drives, string key, Content? content)
    {
        SimLogGap[] gaps = [.. drives.Select(drive => new SimLogGap(s.Store.Disks[drive]))];
        Assert.Equal(ObjectError.None, content is null ? await s.DeleteAsync(key) : await s.PutAsync(key, content));
        await s.World.DelayAsync(TimeSpan.FromSeconds(10));
        Array.ForEach(gaps, gap => gap.End());
        return gaps;
    }

    private static async Task LoseAsync(StoreScenario s, IEnumerable<(int Drive, SimLogGap Gap)> gaps)
    {
        await s.Store.StopAsync();
        foreach ((int drive, SimLogGap gap) in gaps)
        {
            await gap.LoseAsync(s.Store.Bays[drive].Id);
        }

        await s.Store.StartAsync();
    }

    private static async Task RepairAsync(StoreScenario s)
    {
        await s.Store.CallAsync(_ =>
            Task.WhenAll(s.Store.Bays.Select(bay => bay.Drive!.ScrubAsync(default, long.MaxValue, default).AsTask())));
        await s.World.DelayAsync(TimeSpan.FromSeconds(10));
        Assert.All(s.Store.Disks, disk => Assert.DoesNotContain(disk.Tables.Table(IndexFamily.Heads), row => row.IsRotten));
    }

    private static async Task AwaitRestoredAsync(StoreScenario s)
    {
        Assert.True(
            await s.Store.TryAwaitAsync(() => s.Store.Bays.All(bay => bay.Drive is { Damage.IsEmpty: true, IsRetaining: false }), Timeout),
            s.Store.Condition());
        Assert.True(await s.Store.TryAwaitWholeAsync(Timeout), s.Store.Condition());
        Assert.True(await s.Store.TryAwaitAsync(() => s.Store.Bays.All(bay => bay.FindPending(TimeSpan.Zero).Count == 0), Timeout));
    }

    /// <summary>Expects the store to serve by itself, and to name a range across a restart until an operator gives it up.</summary>
    private static async Task AcknowledgeAsync(StoreScenario s, string range)
    {
        Assert.True(await s.Store.TryAwaitAsync(() => s.Store.Bays.All(bay => bay.Drive is { Damage.IsEmpty: true }), Timeout));
        Assert.True(await s.Store.TryAwaitWholeAsync(Timeout), s.Store.Condition());
        Assert.Equal(ObjectError.None, await s.PutAsync("k1x", s.Contents.Create(100)));
        await s.Store.RestartAsync(losesPower: true);
        await s.World.DelayAsync(TimeSpan.FromMinutes(1));
        Assert.All(s.Store.Bays, bay => Assert.True(bay.Drive!.IsRetaining));
        IReadOnlyList<string> named = await s.Store.CallAsync(store => store.Lost.DescribeUnprovenAsync(9, default));
        Assert.NotEmpty(named);
        foreach (string name in named)
        {
            Assert.StartsWith(range, name, StringComparison.Ordinal);
            Assert.Equal(name, (await ListLostAsync(s))[0].Name);
            Assert.Null(await GiveUpAsync(s, isForced: false));
        }

        Assert.Empty(await ListLostAsync(s));
        await AwaitRestoredAsync(s);
    }

    private static async Task<string[]> ListAsync(StoreScenario s)
    {
        ObjectPage page = (await s.Store.CallAsync(store => store.ListAsync(new ObjectQuery { Bucket = Bucket }, default))).Demand();
        return [.. page.Objects.Select(listed => listed.Key)];
    }

    private static async Task<IReadOnlyList<LostVersion>> ListLostAsync(StoreScenario s) =>
        (await s.Store.CallAsync(store => store.Lost.ListAsync(null, 50, default))).Versions;

    private static async Task<string?> GiveUpAsync(StoreScenario s, bool isForced)
    {
        string id = (await ListLostAsync(s))[0].Id;
        return await s.Store.CallAsync(store => store.Lost.GiveUpAsync(id, isForced, default));
    }
}

using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Changes;
using Cairn.Objects.Documents;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.UnitTests.Objects.Commit;
using Cairn.UnitTests.Objects.Rebalance;
using Cairn.UnitTests.Objects.Store;
using Xunit;

namespace Cairn.UnitTests.Objects.Changes;

public sealed class ChangeLogTests
{
    private const string Me = "me";

    [Fact]
    public void Follower_is_told_of_what_was_written_and_removed() => StoreFixture.Run(async store =>
    {
        await store.PutAsync("before");
        ChangeFollower follower = await FollowAsync(store, Me);
        PutReceipt put = await store.PutAsync("a");
        await store.PutAsync("b");
        await store.DeleteAsync("b");
        IReadOnlyList<ObjectChange> changes = await ReadAllAsync(store, Me);
        Assert.Contains(changes, change => change is { Key: "a", IsRemoval: false } && change.Version == put.Version);
        Assert.True(changes.Where(change => change.Key == "b").MaxBy(change => change.Ballot)!.IsRemoval);
        Assert.DoesNotContain(changes, change => change.Key == "before");
        Assert.True(follower.IsNew);
        Assert.Equal(follower with { IsNew = false }, await FollowAsync(store, Me));
    });

    // A write whose coordinator died is finished by others, under its old ballot.
    [Fact]
    public void Change_that_is_noted_after_younger_ones_were_told_is_told_too() => StoreFixture.Run(async store =>
    {
        await FollowAsync(store, Me);
        await store.PutAsync("young");
        ObjectChange young = Assert.Single(await ReadAllAsync(store, Me));
        Ballot old = Ballot.At(young.Ballot.Time - TimeSpan.FromMinutes(1));
        ChangeNote late = new(RegisterKey.Of(RegisterSpace.Objects, young.Bucket, "old"u8), VersionId.Null, old, ChangeKind.Put);
        Assert.Equal(DriveFault.None, await store.Drives[0].Inner.AddNotesAsync([late], default));
        Assert.Equal(["young", "old"], (await ReadAllAsync(store, Me)).Select(change => change.Key));
    });

    [Fact]
    public void Versions_and_delete_markers_are_told_by_their_ids() => StoreFixture.Run(async store =>
    {
        await FollowAsync(store, Me);
        await store.Store.UpdateBucketAsync(
            StoreFixture.Bucket, bucket => bucket with { Versioning = BucketVersioning.Enabled }, default);
        PutReceipt put = await store.PutAsync("a");
        DeleteReceipt deleted = await store.DeleteAsync("a");
        await store.DeleteAsync("a", put.Version);
        IReadOnlyList<ObjectChange> changes = await ReadAllAsync(store, Me);
        Assert.True(Assert.Single(changes, change => change.Version == deleted.Version).IsDeleteMarker);
        Assert.True(changes.Where(change => change.Version == put.Version).MaxBy(change => change.Ballot)!.IsRemoval);
    });

    [Fact]
    public void What_all_have_confirmed_is_removed() => StoreFixture.Run(async store =>
    {
        await FollowAsync(store, Me);
        await FollowAsync(store, "other");
        await store.PutAsync("a");
        long position = await ReadToEndAsync(store, Me, []);
        Assert.Equal(ObjectError.None, await store.Store.Changes.ConfirmAsync(Me, position, default));
        Assert.Single(await ReadAllAsync(store, "other"));
        Assert.Equal(ObjectError.None, await store.Store.Changes.ConfirmAsync("other", position, default));
        int listings = store.Drives.Sum(drive => drive.CallsOf("List"));
        await store.DelayAsync(TimeSpan.FromSeconds(10));
        Assert.Equal(ObjectError.NoSuchDocument, (await store.Store.Changes.Segments.ReadAsync(position, default)).Error);

        // A listing would pass over whatever was removed before, and over more each time.
        Assert.Equal(listings, store.Drives.Sum(drive => drive.CallsOf("List")));

        await store.PutAsync("b");
        Assert.Equal("b", Assert.Single(await ReadAllAsync(store, Me)).Key);
    });

    // A request that had to remove them could be cut off, and nobody would remember.
    [Fact]
    public void What_the_last_follower_leaves_is_removed_though_nobody_waits_for_it() => StoreFixture.Run(async store =>
    {
        await FollowAsync(store, Me);
        await store.PutAsync("a");
        long position = await ReadToEndAsync(store, Me, []);
        Assert.Equal(ObjectError.None, await store.Store.Changes.EndAsync(Me, default));
        await store.CrashAsync();
        await store.DelayAsync(TimeSpan.FromSeconds(20));
        Assert.Equal(ObjectError.NoSuchDocument, (await store.Store.Changes.Segments.ReadAsync(position, default)).Error);
    });

    [Fact]
    public void Position_that_the_log_does_not_have_cannot_be_confirmed() => StoreFixture.Run(async store =>
    {
        await FollowAsync(store, Me);
        Assert.Equal(ObjectError.NoSuchDocument, await store.Store.Changes.ConfirmAsync(Me, 1000, default));
        Assert.Equal(ObjectError.NoSuchDocument, await store.Store.Changes.ConfirmAsync("stranger", 0, default));
        Assert.Equal(ObjectError.NoSuchDocument, (await store.Store.Changes.ReadAsync("stranger", null, default)).Error);
        await store.PutAsync("a");
        Assert.Single(await ReadAllAsync(store, Me));
    });

    [Fact]
    public void Without_followers_nothing_is_noted() => StoreFixture.Run(async store =>
    {
        await FollowAsync(store, Me);
        await store.PutAsync("a");
        await ReadAllAsync(store, Me);
        Assert.Equal(ObjectError.None, await store.Store.Changes.EndAsync(Me, default));
        await store.PutAsync("b");
        await store.DelayAsync(TimeSpan.FromSeconds(5));
        int cleared = store.Drives.Sum(drive => drive.CallsOf("ClearNotes"));
        await store.PutAsync("c");
        await store.DelayAsync(TimeSpan.FromSeconds(5));
        Assert.Equal(cleared, store.Drives.Sum(drive => drive.CallsOf("ClearNotes")));
        Assert.Equal(ObjectError.NoSuchDocument, await store.Store.Changes.EndAsync(Me, default));

        await FollowAsync(store, Me);
        await store.PutAsync("d");
        Assert.Equal("d", Assert.Single(await ReadAllAsync(store, Me)).Key);
    });

    [Fact]
    public void Follower_that_is_silent_for_too_long_is_given_up() => StoreFixture.Run(async store =>
    {
        await FollowAsync(store, Me);
        await FollowAsync(store, "other");
        store.SkipTime(ChangeLog.MostSilence);
        Assert.Equal(ObjectError.None, await store.Store.Changes.ConfirmAsync("other", 0, default));
        await store.PutAsync("a");
        await store.DelayAsync(TimeSpan.FromSeconds(5));
        Assert.Equal("other", Assert.Single((await store.Store.Changes.ListFollowersAsync(default)).Value!).Name);
    });

    [Fact]
    public void Follower_that_asks_is_heard_of_though_there_is_nothing_to_confirm() => StoreFixture.Run(async store =>
    {
        await FollowAsync(store, Me);
        for (int day = 0; day < 8; day++)
        {
            store.SkipTime(TimeSpan.FromDays(1));
            Assert.Empty((await store.Store.Changes.ReadAsync(Me, null, default)).Value!.Changes);
        }

        await store.PutAsync("a");
        Assert.Equal("a", Assert.Single(await ReadAllAsync(store, Me)).Key);
    });

    [Fact]
    public void Steady_changes_of_a_week_fit_into_the_log_of_a_follower_that_is_away()
    {
        TimeSpan sum = TimeSpan.Zero;
        for (long behind = 0; behind < ChangeLog.MostSegments; behind++)
        {
            sum += ChangeMerger.PauseAt(behind);
        }

        Assert.InRange(sum, ChangeLog.MostSilence, ChangeLog.MostSilence * 2);
    }

    [Fact]
    public void Changes_share_segments_while_a_follower_is_far_behind() => StoreFixture.Run(async store =>
    {
        await FollowAsync(store, Me);
        long end = await LengthenAsync(store, 1 << 15);
        for (int index = 0; index < 60; index++)
        {
            await store.PutAsync("k" + index);
            await store.DelayAsync(TimeSpan.FromSeconds(1));
        }

        await store.DelayAsync(TimeSpan.FromSeconds(30));
        long last = (await store.Store.Changes.Segments.FindEndAsync(end, default)).Value;
        Assert.InRange(last, end + 2, end + 12);
        HashSet<string> told = [];
        for (long position = end; position < last;)
        {
            ChangePage page = (await store.Store.Changes.ReadAsync(Me, position, default)).Value!;
            told.UnionWith(page.Changes.Select(change => change.Key));
            position = page.Position;
        }

        Assert.Equal(60, told.Count);
    });

    // Walking through what others have sealed since takes a day when it was a week.
    [Fact]
    public void Node_that_finds_a_number_taken_goes_on_at_the_end_of_the_log() => StoreFixture.Run(async store =>
    {
        await FollowAsync(store, Me);
        await store.PutAsync("a");
        await ReadAllAsync(store, Me);
        long end = await LengthenAsync(store, 1 << 10);
        await store.PutAsync("b");
        await store.DelayAsync(TimeSpan.FromSeconds(10));
        Assert.Equal("b", Assert.Single((await store.Store.Changes.ReadAsync(Me, end, default)).Value!.Changes).Key);
    });

    // It is the fourth, and begins after six seconds. The fixture's drives belong to all four.
    [Fact]
    public void Node_that_stands_in_for_others_waits_for_them_once() => StoreFixture.RunSeed(
        async store =>
        {
            await FollowAsync(store, Me);
            RegisterKey key = RegisterKey.Of(RegisterSpace.Objects, new BucketId(1), "k"u8);
            Ballot ballot = Ballot.At(store.Environment.Time.GetUtcNow());
            for (int page = 0; page < 5; page++)
            {
                ChangeNote[] notes = [.. Enumerable.Range(0, 1000).Select(_ =>
                    new ChangeNote(key, VersionId.Null, ballot = ballot.Next, ChangeKind.Put))];
                Assert.Equal(DriveFault.None, await store.Drives[0].Inner.AddNotesAsync(notes, default));
            }

            await store.DelayAsync(TimeSpan.FromSeconds(10));
            Assert.Empty((await store.Drives[0].Inner.ListNotesAsync(Ballot.Zero, 1, default)).Value!);
        },
        seed: 1,
        register: layout => new LayoutOfOne(layout),
        leastVersion: ProtocolRange.WithChanges);

    // Each node forgets a document within two seconds. A write that then had itself noted to be sure would cost two more.
    [Fact]
    public void Node_that_has_forgotten_that_nobody_follows_asks_instead_of_noting() => StoreFixture.RunSeed(
        async store =>
        {
            await FollowAsync(store, Me);
            Assert.Equal(ObjectError.None, await store.Store.Changes.EndAsync(Me, default));
            store.Store.Forget(DocumentCatalog.Mark + "changes");
            Assert.False(await store.Store.Changes.IsFollowedAsync());

            await store.DelayAsync(TimeSpan.FromSeconds(30));
            int cleared = store.Drives.Concat(store.OtherDrives).Sum(drive => drive.CallsOf("ClearNotes"));
            await store.PutAsync("a");
            await store.DelayAsync(TimeSpan.FromSeconds(30));
            Assert.Equal(cleared, store.Drives.Concat(store.OtherDrives).Sum(drive => drive.CallsOf("ClearNotes")));
        },
        seed: 1,
        arePeers: true);

    // A drive that begins to write at once would otherwise have the copy go on for ever.
    [Fact]
    public void Copy_of_notes_ends_though_others_go_on_noting() => QuorumFixture.Run(4, async store =>
    {
        FaultyDrive source = store.Drives[1];
        RegisterKey key = RegisterKey.Of(RegisterSpace.Objects, new BucketId(1), "k"u8);
        source.Travel = () => source.Inner.AddNotesAsync(
            [new ChangeNote(key, VersionId.Null, store.Engine.Clock.Next(), ChangeKind.Put)], default).AsTask();
        source.Refuse = _ => source.CallsOf("ListNotes") > 100 ? DriveFault.Offline : DriveFault.None;
        DriveHandle[] drives = [.. store.Engine.Drives];
        Assert.True(await ChangeNoteCopy.TryBringAsync(store.Engine, [drives[1]], drives[0], default));
        Assert.NotEmpty((await store.Drives[0].Inner.ListNotesAsync(Ballot.Zero, 1, default)).Value!);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            async () => await ChangeNoteCopy.TryBringAsync(store.Engine, [drives[1]], drives[0], new CancellationToken(canceled: true)));
    });

    // The first node has everything that the log lacks, and is about to seal it, when the others have sealed it, everybody has
    // confirmed it, and it was removed: the number is free again, and nobody will read what it gets.
    [Fact]
    public void Segment_that_is_sealed_where_the_log_was_trimmed_does_not_count() => StoreFixture.Run(async store =>
    {
        await FollowAsync(store, Me);
        await store.PutAsync("a");
        long position = await ReadToEndAsync(store, Me, []);
        ChangeSegments segments = store.Store.Changes.Segments;
        await store.Store.Changes.ConfirmAsync(Me, position, default);
        await store.DelayAsync(TimeSpan.FromSeconds(10));
        Assert.Equal(ObjectError.None, await segments.CreateAsync(position, [], default));

        await store.PutAsync("b");
        Assert.Equal("b", Assert.Single(await ReadAllAsync(store, Me)).Key);
    });

    // A node that works by the layout before would have nothing noted.
    [Fact]
    public void Nobody_follows_before_every_node_knows_that_there_may_be_followers()
    {
        LayoutOfOne? nodes = null;
        StoreFixture.RunSeed(
            async store =>
            {
                ChangeLog log = store.Store.Changes;
                nodes!.Versions = node => node == "node2" ? ProtocolRange.WithEncryption : ProtocolRange.WithChanges;
                Assert.Equal(ObjectError.NodesOutdated, (await log.FollowAsync(Me, default)).Error);
                Assert.Equal("node2 runs an older version: update it first.", await log.AllowAsync(default));
                Assert.Equal(0, nodes.Layout.LeastVersion);

                nodes.Versions = _ => ProtocolRange.WithChanges;
                nodes.Lags = node => node == "node3" ? 1 : 0;
                Assert.Equal(ObjectError.NodesOutdated, (await log.FollowAsync(Me, default)).Error);
                Assert.StartsWith("node3 is not responding", await log.AllowAsync(default), StringComparison.Ordinal);

                nodes.Lags = _ => 0;
                Assert.True((await log.FollowAsync(Me, default)).IsOk);
                Assert.Equal(ProtocolRange.WithChanges, nodes.Layout.LeastVersion);

                // From now on none works without, and one that is away is in nobody's way.
                Assert.Equal(ObjectError.None, await log.EndAsync(Me, default));
                nodes.Versions = node => node == "node2" ? (byte)0 : ProtocolRange.WithChanges;
                Assert.True((await log.FollowAsync(Me, default)).IsOk);
            },
            seed: 1,
            register: layout => nodes = new LayoutOfOne(layout));
    }

    // Its copies make no notes. Were the others replaced next, all notes of the change would be gone.
    [Fact]
    public void Replaced_drive_takes_over_what_the_others_have_noted() => QuorumFixture.Run(4, async store =>
    {
        await store.MakeBucketAsync();
        RegisterKey key = RegisterKey.Of(RegisterSpace.Objects, new BucketId(1), "k"u8);
        ChangeNote note = new(key, VersionId.Null, store.Engine.Clock.Next(), ChangeKind.Put);
        Assert.Equal(DriveFault.None, await store.Drives[1].Inner.AddNotesAsync([note], default));
        await store.ReplaceAsync(0);
        new Healer(store.Engine, new HealOptions()).OnDriveChanged();
        await store.DelayAsync(TimeSpan.FromMinutes(3));
        Assert.Equal(DriveState.Online, store.Drives[0].State);
        Assert.Equal([note], (await store.Drives[0].ListNotesAsync(Ballot.Zero, 10, default)).Value!);
    });

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 1)]
    public void Healing_notes_a_write_only_if_no_drive_has_committed_it(bool areCommitsLost, int notes) =>
        QuorumFixture.Run(4, async store =>
        {
            await store.MakeBucketAsync();
            store.Engine.Commits.KindOf = static (_, _, _, _) => ChangeKind.Put;
            store.Engine.Commits.IsFollowed = static () => ValueTask.FromResult(true);
            store.Drives[0].Refuse = static _ => DriveFault.Busy;
            foreach (FaultyDrive drive in store.Drives[1..])
            {
                drive.Refuse = call => areCommitsLost && call == "Commit" ? DriveFault.Busy : DriveFault.None;
            }

            RegisterKey key = QuorumFixture.Key("k");
            Assert.True((await store.WriteAsync(key, "text")).IsOk);
            await store.DelayAsync(TimeSpan.FromMilliseconds(200));
            store.Drives[0].Refuse = null;
            DriveHandle target = store.Engine.Drives[0];
            HealOutcome outcome = await new RegisterHealer(store.Engine).HealRegisterAsync(key, target, default);
            Assert.Equal(HealVerdict.Healed, outcome.Verdict);
            Assert.Equal(notes, (await store.Drives[0].ListNotesAsync(Ballot.Zero, 10, default)).Value!.Count);
        });

    /// <summary>Has the log end at a number, with the segments that a search for the end looks at.</summary>
    private static async Task<long> LengthenAsync(StoreFixture store, int above)
    {
        ChangeSegments segments = store.Store.Changes.Segments;
        long present = (await segments.FindEndAsync(0, default)).Value;
        long end = present;
        for (long step = 1; step < above; step *= 2)
        {
            end += step;
            Assert.Equal(ObjectError.None, await segments.CreateAsync(end, [], default));
        }

        return end;
    }

    private static async Task<ChangeFollower> FollowAsync(StoreFixture store, string name)
    {
        ObjectResult<ChangeFollower> taken = await store.Store.Changes.FollowAsync(name, default);
        Assert.Equal(ObjectError.None, taken.Error);
        return taken.Value!;
    }

    private static async Task<IReadOnlyList<ObjectChange>> ReadAllAsync(StoreFixture store, string name)
    {
        List<ObjectChange> changes = [];
        await ReadToEndAsync(store, name, changes);
        return changes;
    }

    private static async Task<long> ReadToEndAsync(StoreFixture store, string name, List<ObjectChange> changes)
    {
        await store.DelayAsync(TimeSpan.FromSeconds(5));
        long? position = null;
        while (true)
        {
            ObjectResult<ChangePage> page = await store.Store.Changes.ReadAsync(name, position, default);
            Assert.Equal(ObjectError.None, page.Error);
            if (page.Value!.Changes.Count == 0)
            {
                return page.Value.Position;
            }

            changes.AddRange(page.Value.Changes);
            position = page.Value.Position;
        }
    }
}

using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;
using Xunit;

namespace Cairn.UnitTests.Objects.Commit;

// The commit protocol over local drives on simulated disks. Faults are injected between the coordinator and a drive
// (FaultyDrive); what must hold is read back through the quorum. Each scenario runs under several seeds.
public sealed class RegisterQuorumTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(6)]
    public void A_written_value_is_read_and_replaced(int drives) => QuorumFixture.Run(drives, async store =>
    {
        var key = QuorumFixture.Key("a");
        Assert.Null(await store.ReadTextAsync(key));
        Assert.True((await store.WriteAsync(key, "one")).IsOk);
        Assert.Equal("one", await store.ReadTextAsync(key));
        Assert.True((await store.WriteAsync(key, "two")).IsOk);
        Assert.Equal("two", await store.ReadTextAsync(key));
        await store.SettleAsync();
        Assert.Equal("two", await store.ReadTextAsync(key));
    });

    [Fact]
    public void Versions_stand_side_by_side_and_the_newest_is_current() => QuorumFixture.Run(4, async store =>
    {
        var key = QuorumFixture.Key("a");
        var first = await store.WriteAsync(key, "one", isVersion: true);
        var second = await store.WriteAsync(key, "two", isVersion: true);
        await store.SettleAsync();
        Assert.Equal("two", await store.ReadTextAsync(key));
        Assert.Equal("one", await store.ReadTextAsync(key, first.Value!.Slot));
        Assert.True((await store.Quorum.MutateAsync(
            key,
            second.Value!.Slot,
            _ => MutationDecision.Accept(new RegisterDraft { Slot = second.Value.Slot, IsRemoval = true }),
            default)).Error == ObjectError.None);
        Assert.Equal("one", await store.ReadTextAsync(key));
        await store.SettleAsync();
        Assert.Equal("one", await store.ReadTextAsync(key));
        Assert.Null(await store.ReadTextAsync(key, second.Value.Slot));
    });

    [Fact]
    public void A_removed_value_is_gone_and_its_tombstone_is_forgotten_by_all_drives() => QuorumFixture.Run(4, async store =>
    {
        var key = QuorumFixture.Key("a");
        await store.WriteAsync(key, "one");
        await store.Quorum.WriteAsync(key, new RegisterDraft { Slot = VersionId.Null, IsRemoval = true }, default);
        Assert.Null(await store.ReadTextAsync(key));
        await store.SettleAsync();
        foreach (FaultyDrive drive in store.Drives)
        {
            Assert.Equal(1, drive.CallsOf("Forget"));
            Assert.Empty((await drive.ReadAsync(key, null, false, default)).Value.Entries);
        }

        Assert.True((await store.WriteAsync(key, "again")).IsOk);
        Assert.Equal("again", await store.ReadTextAsync(key));
    });

    [Fact]
    public void A_tombstone_that_a_drive_missed_is_kept() => QuorumFixture.Run(4, async store =>
    {
        var key = QuorumFixture.Key("a");
        await store.WriteAsync(key, "one");
        await store.SettleAsync();
        store.Drives[2].IsOffline = true;
        await store.Quorum.WriteAsync(key, new RegisterDraft { Slot = VersionId.Null, IsRemoval = true }, default);
        await store.SettleAsync();
        Assert.Equal(0, store.Drives[0].CallsOf("Forget"));
        store.Drives[2].IsOffline = false;
        Assert.Null(await store.ReadTextAsync(key));
        store.Drives[0].IsOffline = true;
        Assert.Null(await store.ReadTextAsync(key));
    });

    // Regression: somebody who met the tombstone before its commit raised it on two drives, where that commit said nothing
    // then; the other two forgot it, and the removed version came to light again.
    [Fact]
    public void A_tombstone_that_was_raised_on_a_drive_before_its_commit_is_not_forgotten() => QuorumFixture.Run(4, async store =>
    {
        var key = QuorumFixture.Key("a");
        FaultyDrive[] drives = store.DrivesOf(key);
        VersionId slot = (await store.WriteAsync(key, "one", isVersion: true)).Value!.Slot;
        await store.SettleAsync();
        Ballot ahead = new(store.Engine.Clock.Next().Clock + (60_000UL << 16), 1);
        RegisterEntry raised = new() { Slot = slot, Birth = slot.Birth, Ballot = ahead, IsRemoved = true };
        foreach (FaultyDrive drive in drives[..2])
        {
            drive.Refuse = operation =>
            {
                _ = operation == "Commit" ? drive.Inner.AcceptAsync(new AcceptRequest(key, raised), default).AsTask() : null;
                return DriveFault.None;
            };
        }

        Assert.Equal(ObjectError.None, (await store.Quorum.MutateAsync(
            key,
            slot,
            _ => MutationDecision.Accept(new RegisterDraft { Slot = slot, IsRemoval = true }),
            default)).Error);
        await store.SettleAsync();
        Assert.Null(await store.ReadTextAsync(key));
        Assert.Null(await store.ReadTextAsync(key, slot));
        Assert.Equal(0, drives[3].CallsOf("Forget"));
    });

    [Fact]
    public void A_write_needs_its_quorum_and_leaves_nothing_behind_without() => QuorumFixture.Run(4, async store =>
    {
        var key = QuorumFixture.Key("a");
        store.Drives[0].IsOffline = true;
        Assert.True((await store.WriteAsync(key, "one")).IsOk);
        store.Drives[1].IsOffline = true;
        Assert.Equal(ObjectError.WriteQuorumLost, (await store.WriteAsync(key, "two")).Error);
        Assert.Equal("one", await store.ReadTextAsync(key));
        store.Drives[2].IsOffline = true;
        Assert.Equal("!ReadQuorumLost", await store.ReadTextAsync(key));
        store.Drives[0].IsOffline = store.Drives[1].IsOffline = store.Drives[2].IsOffline = false;
        Assert.Equal("one", await store.ReadTextAsync(key));
    });

    [Fact]
    public void A_drive_that_missed_a_write_is_named_in_the_journals_of_the_others() => QuorumFixture.Run(4, async store =>
    {
        var key = QuorumFixture.Key("a");
        store.Drives[3].Refuse = operation => operation == "Accept" ? DriveFault.Io : DriveFault.None;
        await store.WriteAsync(key, "one");
        await store.SettleAsync();
        for (int index = 0; index < 3; index++)
        {
            var missed = await store.Drives[index].ListMissedAsync(store.Drives[3].Id, null, 10, default);
            Assert.Equal(key, Assert.Single(missed.Value).Key);
        }
    });

    // Regression: with the shard of a write that was never chosen on one drive, a third drive tells that it was not; set
    // aside as slow, it was not asked, and the register could not be read.
    [Fact]
    public void A_drive_that_is_set_aside_is_asked_before_a_register_is_given_up() => QuorumFixture.Run(3, async store =>
    {
        var key = QuorumFixture.Key("a");
        await AcceptThinAsync(store.DrivesOf(key)[2], store.Engine.Clock.Next(), new ErasureCode(2, 1));
        store.Engine.PartitionOf(key).Drives[0].Timing.IsDoubted = true;
        Assert.Null(await store.ReadTextAsync(key));
        Assert.True(await store.Quorum.Settler.ClearAsync(key, VersionId.Null, default));
    });

    // Regression: two of four drives on a busy disk took longer than the straggler delay to promise; what had been left on
    // a third drive looked as if it might have been chosen, and the register could not be read although all were there.
    [Fact]
    public void Drives_that_are_slow_are_waited_for_before_a_register_is_given_up() => QuorumFixture.Run(4, async store =>
    {
        var key = QuorumFixture.Key("a");
        await AcceptThinAsync(store.DrivesOf(key)[0], store.Engine.Clock.Next(), new ErasureCode(2, 2));
        foreach (FaultyDrive drive in store.DrivesOf(key)[2..])
        {
            drive.Hang("Prepare");
        }

        Task<string?> read = store.ReadTextAsync(key);
        await store.DelayAsync(TimeSpan.FromSeconds(2));
        store.DrivesOf(key)[2].Release();
        Assert.True(await store.EndsWithinAsync(read, TimeSpan.FromSeconds(1)));
        Assert.Null(await read);
    });

    [Fact]
    public void Nothing_hides_below_the_null_version_that_drives_show() => QuorumFixture.Run(4, async store =>
    {
        var key = QuorumFixture.Key("a");
        await store.WriteAsync(key, "one");
        await store.SettleAsync();
        Ballot ballot = store.Engine.Clock.Next();
        foreach (FaultyDrive drive in store.DrivesOf(key)[1..])
        {
            RegisterEntry two = new()
            {
                Slot = VersionId.Null,
                Birth = ballot,
                Ballot = ballot,
                Body = PlainRecords.Encode("two"),
            };
            await drive.AcceptAsync(new AcceptRequest(key, two), default);
        }

        Assert.Equal("two", await store.ReadTextAsync(key));
        Assert.All(store.DrivesOf(key), drive => Assert.Equal(0, drive.CallsOf("List")));
    });

    // A write that died before any other drive heard of it.
    private static async Task AcceptThinAsync(FaultyDrive drive, Ballot ballot, ErasureCode code)
    {
        DataPiece piece = new(new DataId(1, 2), 2, code);
        RegisterEntry leftover = new()
        {
            Slot = VersionId.Null,
            Birth = ballot,
            Ballot = ballot,
            ShardIndex = 2,
            Body = PlainRecords.Encode("leftover", piece),
            Data = [piece.Id],
        };
        await drive.AcceptAsync(
            new AcceptRequest(QuorumFixture.Key("a"), leftover, new byte[] { 1 }, HasInline: true), default);
    }

    [Fact]
    public void A_hung_drive_does_not_hold_up_writes_or_reads() => QuorumFixture.Run(4, async store =>
    {
        var key = QuorumFixture.Key("a");
        store.Drives[1].Hang();
        Task<ObjectResult<RegisterValue>> write = store.WriteAsync(key, "one").AsTask();
        Task<string?> read = WriteThenReadAsync();
        Assert.True(await store.EndsWithinAsync(read, TimeSpan.FromSeconds(2)));
        Assert.Equal("one", await read);

        async Task<string?> WriteThenReadAsync()
        {
            Assert.True((await write).IsOk);
            return await store.ReadTextAsync(key);
        }
    });

    [Fact]
    public void A_write_whose_answers_are_lost_is_found_to_have_happened() => QuorumFixture.Run(4, async store =>
    {
        var key = QuorumFixture.Key("a");
        foreach (FaultyDrive drive in store.Drives[..3])
        {
            drive.LoseAnswer = operation => operation == "Accept" && drive.CallsOf("Accept") == 1;
        }

        Assert.True((await store.WriteAsync(key, "one")).IsOk);
        Assert.Equal("one", await store.ReadTextAsync(key));
    });

    [Fact]
    public void A_write_outbid_by_a_faster_clock_succeeds_at_the_second_attempt() => QuorumFixture.Run(4, async store =>
    {
        var key = QuorumFixture.Key("a");
        Ballot ahead = AheadOf(store);
        foreach (FaultyDrive drive in store.Drives)
        {
            Assert.True((await drive.PrepareAsync(key, ahead, null, default)).Value.IsPromised);
        }

        var written = await store.WriteAsync(key, "one", isVersion: true);
        Assert.True(written.IsOk);
        Assert.True(written.Value.Ballot > ahead);
        Assert.Equal(written.Value.Ballot, written.Value.Slot.Birth);
        Assert.Equal("one", await store.ReadTextAsync(key));
    });

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_write_that_some_drives_refuse_takes_effect_once(int refusing) => QuorumFixture.Run(4, async store =>
    {
        var key = QuorumFixture.Key("a");
        await store.WriteAsync(key, "zero", isVersion: true);
        await store.SettleAsync();
        Ballot ahead = AheadOf(store);
        foreach (FaultyDrive drive in store.Drives[..refusing])
        {
            await drive.PrepareAsync(key, ahead, null, default);
        }

        var written = await store.WriteAsync(key, "one", isVersion: true);
        Assert.True(written.IsOk, written.Error.ToString());
        Assert.Equal("one", await store.ReadTextAsync(key));
        await store.SettleAsync();
        Assert.Equal("one", await store.ReadTextAsync(key, written.Value.Slot));

        // No drive holds another live version with the text.
        foreach (FaultyDrive drive in store.Drives)
        {
            var view = (await drive.ReadAsync(key, null, false, default)).Value;
            Assert.All(view.Entries, entry => Assert.True(entry.IsRemoved || entry.Slot == written.Value.Slot
                || PlainRecords.TextOf(entry.Body) == "zero"));
        }
    });

    [Fact]
    public void A_conditional_create_succeeds_exactly_once() => QuorumFixture.Run(4, async store =>
    {
        var key = QuorumFixture.Key("a");
        await using var other = store.Compose(store.Engine.Layout, store.Engine.Options);
        List<Task<ObjectResult<RegisterValue?>>> creates = [];
        for (int index = 0; index < 6; index++)
        {
            RegisterQuorum quorum = index % 2 == 0 ? store.Quorum : other.Quorum;
            string text = "creator " + index;
            creates.Add(quorum.MutateAsync(
                key,
                null,
                state => state.Current is null
                    ? MutationDecision.Accept(new RegisterDraft
                    {
                        Slot = VersionId.Null,
                        Body = PlainRecords.Encode(text),
                    })
                    : MutationDecision.Stop(ObjectError.PreconditionFailed),
                default).AsTask());
        }

        ObjectResult<RegisterValue?>[] results = await QuorumFixture.AllAsync(creates);
        Assert.DoesNotContain(results, result => result.Error == ObjectError.OutcomeUnknown);
        ObjectResult<RegisterValue?> winner = Assert.Single(results, result => result.Error == ObjectError.None);
        Assert.Equal(PlainRecords.TextOf(winner.Value!.Body), await store.ReadTextAsync(key));
    });

    [Fact]
    public void A_pending_value_is_made_certain_before_it_is_served() => QuorumFixture.Run(4, async store =>
    {
        var key = QuorumFixture.Key("a");
        await store.WriteAsync(key, "zero");
        await store.SettleAsync();

        // A coordinator that dies after two of four accepts: the value may have been chosen as far as two drives tell.
        Proposal orphan = Proposal.Of(
            key,
            new RegisterDraft { Slot = VersionId.Null, Body = PlainRecords.Encode("orphan") },
            store.Engine.Clock.Next());
        await store.Drives[0].AcceptAsync(orphan.RequestFor(0), default);
        await store.Drives[1].AcceptAsync(orphan.RequestFor(1), default);
        store.Drives[3].IsOffline = true;
        string? first = await store.ReadTextAsync(key);
        store.Drives[3].IsOffline = false;
        for (int index = 0; index < 4; index++)
        {
            store.Drives[index].IsOffline = true;
            Assert.Equal(first, await store.ReadTextAsync(key));
            store.Drives[index].IsOffline = false;
        }

        Assert.Equal("orphan", first);
    });

    [Fact]
    public void A_value_that_cannot_have_been_chosen_is_passed_over() => QuorumFixture.Run(4, async store =>
    {
        var key = QuorumFixture.Key("a");
        await store.WriteAsync(key, "zero");
        await store.SettleAsync();
        Proposal orphan = Proposal.Of(
            key,
            new RegisterDraft { Slot = VersionId.Null, Body = PlainRecords.Encode("orphan") },
            store.Engine.Clock.Next());
        await store.Drives[0].AcceptAsync(orphan.RequestFor(0), default);
        Assert.Equal("zero", await store.ReadTextAsync(key));
    });

    [Fact]
    public void An_old_version_hidden_behind_a_removal_that_a_drive_missed_is_found() => QuorumFixture.Run(4, async store =>
    {
        var key = QuorumFixture.Key("a");
        FaultyDrive[] drives = store.DrivesOf(key);

        // The drive at position 1 misses the middle version, the one at position 0 the removal of the newest.
        await store.WriteAsync(key, "old", isVersion: true);
        await store.SettleAsync();
        drives[1].IsOffline = true;
        await store.WriteAsync(key, "middle", isVersion: true);
        await store.SettleAsync();
        drives[1].IsOffline = false;
        var newest = await store.WriteAsync(key, "newest", isVersion: true);
        await store.SettleAsync();
        drives[0].IsOffline = true;
        await store.Quorum.MutateAsync(
            key,
            newest.Value!.Slot,
            _ => MutationDecision.Accept(new RegisterDraft { Slot = newest.Value.Slot, IsRemoval = true }),
            default);
        await store.SettleAsync();
        drives[0].IsOffline = false;
        drives[2].IsOffline = drives[3].IsOffline = true;
        Assert.Equal("middle", await store.ReadTextAsync(key));
    });

    [Fact]
    public void Concurrent_writers_on_two_coordinators_agree_in_the_end() => QuorumFixture.Run(4, async store =>
    {
        var key = QuorumFixture.Key("a");
        await using var other = store.Compose(store.Engine.Layout, store.Engine.Options);
        List<Task<ObjectResult<RegisterValue>>> writes = [];
        for (int index = 0; index < 8; index++)
        {
            RegisterQuorum quorum = index % 2 == 0 ? store.Quorum : other.Quorum;
            writes.Add(quorum.WriteAsync(
                key, new RegisterDraft { Slot = VersionId.Null, Body = PlainRecords.Encode("writer " + index) }, default).AsTask());
        }

        ObjectResult<RegisterValue>[] results = await QuorumFixture.AllAsync(writes);
        Ballot highest = results.Where(result => result.IsOk).Max(result => result.Value!.Ballot);
        var read = await store.Quorum.ReadAsync(key, null, false, default);
        Assert.True(read.Value!.Current!.Birth >= highest);
        Assert.Equal(PlainRecords.TextOf(read.Value.Current.Body), await store.ReadTextAsync(key));
    }, seeds: 20);

    // Regression: the leftover of such a write on the drive that had missed the younger version was made certain later,
    // and then stood below a version that had been acknowledged before it began.
    [Fact]
    public void A_write_of_a_slow_clock_gets_a_place_above_what_was_acknowledged() => QuorumFixture.Run(3, async store =>
    {
        var key = QuorumFixture.Key("a");
        FaultyDrive[] drives = store.DrivesOf(key);
        await using var ahead = store.Compose(store.Engine.Layout, store.Engine.Options);
        ahead.Clock.Observe(AheadOf(store));
        drives[2].IsOffline = true;
        var young = await WriteVersionAsync(ahead.Quorum, key, "young");
        await store.SettleAsync();
        drives[2].IsOffline = false;
        drives[0].IsOffline = true;
        var late = await store.WriteAsync(key, "late", isVersion: true);
        Assert.True(late.IsOk, late.Error.ToString());
        Assert.True(late.Value.Birth > young.Value!.Birth);
        await store.SettleAsync();
        Assert.Equal("late", await store.ReadTextAsync(key));
        RegisterEntry[] held = [.. (await drives[2].ReadAsync(key, null, false, default)).Value.Entries];
        Assert.All(held, entry => Assert.True(entry.IsRemoved || entry.Slot == late.Value.Slot));
    });

    [Fact]
    public void A_write_that_may_have_been_chosen_below_a_younger_one_is_not_taken_back() => QuorumFixture.Run(3, async store =>
    {
        var key = QuorumFixture.Key("a");
        FaultyDrive[] drives = store.DrivesOf(key);
        Proposal young = Proposal.Of(
            key, new RegisterDraft { Body = PlainRecords.Encode("young") }, AheadOf(store));
        await drives[0].AcceptAsync(young.RequestFor(0), default);
        drives[1].LoseAnswer = operation => operation == "Accept";
        drives[1].Refuse = operation => operation == "Prepare" ? DriveFault.Io : DriveFault.None;
        var write = await store.WriteAsync(key, "old", isVersion: true);
        Assert.Equal(ObjectError.OutcomeUnknown, write.Error);
        drives[1].LoseAnswer = null;
        drives[1].Refuse = null;
        RegisterEntry held = (await drives[1].ReadAsync(key, null, false, default)).Value.Entries.Single();
        Assert.Equal("old", await store.ReadTextAsync(key, held.Slot));
    });

    // Regression: a drive that missed the change and its taking back must not vouch, with the commit of the first value,
    // for the same bytes written a third time by a write that was not chosen.
    [Fact]
    public void The_same_bytes_again_are_not_vouched_for_by_their_first_commit() => QuorumFixture.Run(4, async store =>
    {
        var key = QuorumFixture.Key("a");
        FaultyDrive[] drives = store.DrivesOf(key);
        var first = await store.WriteAsync(key, "first");
        await store.SettleAsync();
        drives[0].IsOffline = true;
        await ChangeAsync("second");
        await store.SettleAsync();
        drives[0].IsOffline = false;
        Proposal orphan = Proposal.Of(
            key,
            new RegisterDraft { Slot = VersionId.Null, KeepsBirth = true, Body = PlainRecords.Encode("first") },
            store.Engine.Clock.Next(),
            first.Value!.Birth);
        await drives[0].AcceptAsync(orphan.RequestFor(0), default);
        Assert.Equal("second", await store.ReadTextAsync(key));

        async Task ChangeAsync(string text) => Assert.Equal(ObjectError.None, (await store.Quorum.MutateAsync(
            key,
            null,
            _ => MutationDecision.Accept(new RegisterDraft
            {
                Slot = VersionId.Null,
                KeepsBirth = true,
                Body = PlainRecords.Encode(text),
            }),
            default)).Error);
    });

    private static Ballot AheadOf(QuorumFixture store) =>
        new(store.Engine.Clock.Next().Clock + (60_000UL << 16), 1);

    private static ValueTask<ObjectResult<RegisterValue>> WriteVersionAsync(
        RegisterQuorum quorum, RegisterKey key, string text) =>
        quorum.WriteAsync(key, new RegisterDraft { Body = PlainRecords.Encode(text) }, default);
}

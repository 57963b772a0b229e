using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Primitives.Ids;
using Xunit;

namespace Cairn.UnitTests.Objects.Commit;

/// <summary>What becomes of a proposal that some drives refused and others did not answer.</summary>
public sealed class FateFinderTests
{
    // The drives have forgotten a removal above the delete's ballot, which may have been the delete itself. The client
    // must be told neither that it has removed the value, nor that there was nothing to remove.
    [Fact]
    public void A_delete_that_may_have_been_settled_and_forgotten_is_not_repeated() => QuorumFixture.Run(4, async store =>
    {
        RegisterKey key = QuorumFixture.Key("a");
        FaultyDrive[] drives = store.DrivesOf(key);
        await store.WriteAsync(key, "one");
        await store.SettleAsync();
        await using var other = store.Compose(store.Engine.Layout, store.Engine.Options);
        Ballot ahead = new(store.Engine.Clock.Next().Clock + (60_000UL << 16), 1);
        int decisions = 0;
        var deletion = await store.Quorum.MutateAsync(
            key,
            null,
            async (state, _) =>
            {
                decisions++;
                if (state.Current is null)
                {
                    return MutationDecision.Stop(ObjectError.NoSuchKey);
                }

                await ReplaceAndRemoveAsync(other.Quorum, key);
                await store.SettleAsync();
                await PromiseAsync(drives, key, other.Clock.Next());
                Interfere(drives, key, ahead);
                return MutationDecision.Accept(new RegisterDraft { Slot = VersionId.Null, IsRemoval = true });
            },
            default);
        Assert.Equal(ObjectError.OutcomeUnknown, deletion.Error);
        Assert.Equal(1, decisions);
    });

    // One drive takes the put. The others get it only after it was settled, deleted and forgotten, and refuse it.
    [Fact]
    public void A_put_that_was_settled_deleted_and_forgotten_is_not_repeated() => QuorumFixture.Run(4, async store =>
    {
        RegisterKey key = QuorumFixture.Key("a");
        FaultyDrive[] way = [.. store.Drives.Select(drive => new FaultyDrive(drive.Inner))];
        await using StoreEngine far = store.Compose(store.Engine.Layout, way);
        Task? removed = null;
        Array.ForEach(way[1..], drive => drive.Travel = () => removed ??= SettleAndRemoveAsync(store, key));
        var written = await far.Quorum.WriteAsync(
            key, new RegisterDraft { Slot = VersionId.Null, Body = PlainRecords.Encode("one") }, default);
        Assert.Equal((ObjectError.OutcomeUnknown, null), (written.Error, await store.ReadTextAsync(key)));
    });

    // One drive does not respond, and the others have promised a higher ballot. No drive has forgotten a removal, so
    // the put cannot have taken effect, although the register holds other versions.
    [Fact]
    public void A_version_that_is_outbid_while_a_drive_is_silent_begins_again() => QuorumFixture.Run(4, async store =>
    {
        RegisterKey key = QuorumFixture.Key("a");
        FaultyDrive[] drives = store.DrivesOf(key);
        await store.WriteAsync(key, "one", isVersion: true);
        await store.SettleAsync();
        await PromiseAsync(drives[1..], key, new Ballot(store.Engine.Clock.Next().Clock + (60_000UL << 16), 1));
        drives[0].Refuse = _ => DriveFault.Io;
        var written = await store.WriteAsync(key, "two", isVersion: true);
        Assert.Equal((ObjectError.None, "two"), (written.Error, await store.ReadTextAsync(key)));
    });

    // The drives have forgotten a later removal, so their state proves nothing. The last refusal arrives during the search.
    [Fact]
    public void A_write_that_the_last_drive_refuses_late_begins_again() => QuorumFixture.Run(4, async store =>
    {
        RegisterKey key = QuorumFixture.Key("a");
        FaultyDrive[] way = [.. store.Drives.Select(drive => new FaultyDrive(drive.Inner))];
        await using StoreEngine far = store.Compose(store.Engine.Layout, way);
        int decisions = 0;
        var written = await far.Quorum.MutateAsync(
            key,
            VersionId.Null,
            async (_, _) =>
            {
                if (++decisions == 1)
                {
                    await store.DelayAsync(TimeSpan.FromMilliseconds(10));
                    await ReplaceAndRemoveAsync(store.Quorum, QuorumFixture.Key("other"));
                    await store.SettleAsync();
                    await PromiseAsync(store.DrivesOf(key), key, store.Engine.Clock.Next());
                    Array.ForEach(way, drive => drive.Travel = () => store.DelayAsync(TimeSpan.FromSeconds(drive == way[0] ? 1.5 : 1)));
                }

                return MutationDecision.Accept(new RegisterDraft { Slot = VersionId.Null, Body = PlainRecords.Encode("value") });
            },
            default);
        Assert.Equal((ObjectError.None, 2, "value"), (written.Error, decisions, await store.ReadTextAsync(key)));
    });

    // Regression (cluster seed 707526): on two of four drives somebody had begun to accept the value again. It was known to
    // be chosen, from before, and taken for chosen under the new ballot, so that the delete, on the other two, was given up
    // for dead. The next one who asked found it and made it certain, and the client was told that there had been nothing.
    [Fact]
    public void A_delete_is_not_given_up_for_a_value_that_is_only_being_accepted_again() => QuorumFixture.Run(4, async store =>
    {
        RegisterKey key = QuorumFixture.Key("a");
        FaultyDrive[] drives = store.DrivesOf(key);
        await store.WriteAsync(key, "one");
        await store.SettleAsync();
        drives[0].Miss(("Prepare", 3));
        drives[2].Miss(("Prepare", 2));
        drives[3].Miss(("Prepare", 2));
        int decisions = 0;
        var deletion = await store.Quorum.MutateAsync(
            key,
            null,
            async (state, _) =>
            {
                decisions++;
                if (state.Current is null)
                {
                    return MutationDecision.Stop(ObjectError.NoSuchKey);
                }

                if (decisions == 1)
                {
                    await AcceptAgainAsync(drives[..2], key, store.Engine.Clock.Next());
                }

                return MutationDecision.Accept(new RegisterDraft { Slot = VersionId.Null, IsRemoval = true });
            },
            default);
        Assert.True(deletion.IsOk);
        Assert.Equal(2, decisions);
    });

    // Regression: it asked until it had an answer, and longer than a replaced drive waits before it votes. One drive takes the
    // write; the others have promised more, and so have all when they are asked what became of it. Each way takes 10 seconds.
    [Fact]
    public void Nothing_is_told_that_may_rest_on_a_drive_which_was_replaced_meanwhile() => QuorumFixture.Run(4, async store =>
    {
        RegisterKey key = QuorumFixture.Key("a");
        FaultyDrive[] way = [.. store.Drives.Select(drive => new FaultyDrive(drive.Inner))];
        await using StoreEngine far = store.Compose(store.Engine.Layout, way);
        int decisions = 0;
        var creation = await far.Quorum.MutateAsync(
            key,
            VersionId.Null,
            async (_, _) =>
            {
                if (++decisions == 1)
                {
                    await OutbidAsync(store, way, key);
                }

                return MutationDecision.Accept(
                    new RegisterDraft { Slot = VersionId.Null, Body = PlainRecords.Encode("value") });
            },
            default);
        Assert.Equal(ObjectError.OutcomeUnknown, creation.Error);
        Assert.Equal(1, decisions);
    });

    // Regression: two drives take the delete, and on one somebody accepts it again. The last drive has missed the version, and
    // has forgotten a later removal, so it may have forgotten the delete too. The writer then made the delete certain, and was told
    // that nothing was written.
    [Fact]
    public void A_delete_that_its_writer_makes_certain_is_not_reported_as_failed() => QuorumFixture.Run(4, async store =>
    {
        RegisterKey key = QuorumFixture.Key("a");
        FaultyDrive[] drives = store.DrivesOf(key);
        await store.WriteAsync(key, "older", isVersion: true);
        await store.SettleAsync();
        drives[3].Refuse = operation => operation == "Accept" ? DriveFault.Io : DriveFault.None;
        VersionId slot = (await store.WriteAsync(key, "one", isVersion: true)).Value!.Slot;
        await store.SettleAsync();
        drives[3].Refuse = _ => DriveFault.None;
        FaultyDrive[] way = [.. drives.Select(drive => new FaultyDrive(drive.Inner))];
        await using StoreEngine far = store.Compose(store.Engine.Layout, way);
        Array.ForEach(way[2..], drive => drive.Miss(("Accept", 1)));
        Task? raised = null;
        way[0].Travel = () => way[0].CallsOf("Prepare") > 1 && way[0].CallsOf("Accept") == 1
            ? raised ??= RaiseRemovalAsync(drives[0], key, slot)
            : Task.CompletedTask;
        var deletion = await far.Quorum.MutateAsync(
            key,
            slot,
            async (_, _) =>
            {
                await store.DelayAsync(TimeSpan.FromMilliseconds(10));
                await ReplaceAndRemoveAsync(store.Quorum, QuorumFixture.Key("other"));
                await store.SettleAsync();
                return MutationDecision.Accept(new RegisterDraft { Slot = slot, IsRemoval = true });
            },
            default);
        Assert.NotNull(raised);
        await raised;
        Assert.Equal(ObjectError.OutcomeUnknown, deletion.Error);
    });

    // Healing accepts what the slot holds again, under a ballot above that of the next write, which only one drive has taken.
    // All drives then show a committed value above that write, which might have replaced it.
    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void A_write_that_loses_to_healing_begins_again(bool wasDeleted, bool deletes) => QuorumFixture.Run(4, async store =>
    {
        RegisterKey key = QuorumFixture.Key("a");
        RegisterDraft removal = new() { Slot = VersionId.Null, IsRemoval = true };
        await store.WriteAsync(key, "one");
        if (wasDeleted)
        {
            // A removal that a drive lacks is not forgotten until it is healed.
            await store.SettleAsync();
            store.Drives[3].Refuse = operation => operation == "Accept" ? DriveFault.Io : DriveFault.None;
            await store.Quorum.WriteAsync(key, removal, default);
        }

        await store.SettleAsync();
        store.Drives[3].Refuse = _ => DriveFault.None;
        FaultyDrive[] way = [.. store.Drives.Select(drive => new FaultyDrive(drive.Inner))];
        await using StoreEngine far = store.Compose(store.Engine.Layout, way);
        Task? healed = null;
        Array.ForEach(way[1..], drive => drive.Travel = () => healed ??= HealAsync(store, key));

        // Two answers are lost, so that the writer has to ask what became of its proposal.
        Array.ForEach(way[2..], drive => drive.Miss(("Accept", 1)));
        var written = await far.Quorum.WriteAsync(
            key, deletes ? removal : new RegisterDraft { Slot = VersionId.Null, Body = PlainRecords.Encode("two") }, default);
        Assert.Equal((ObjectError.None, deletes ? null : "two"), (written.Error, await store.ReadTextAsync(key)));
    });

    private static async Task SettleAndRemoveAsync(QuorumFixture store, RegisterKey key)
    {
        await store.DelayAsync(TimeSpan.FromMilliseconds(50));
        RegisterView view = (await store.Drives[0].Inner.ReadAsync(key, null, false, default)).Value;
        Proposal settled = Proposal.Again(key, Assert.Single(view.Entries), 0, store.Engine.Clock.Next());
        Assert.True((await store.Quorum.Settler.ProposeAsync(store.Engine.PartitionOf(key), settled, default)).IsChosen);
        Assert.Equal("one", await store.ReadTextAsync(key));
        Assert.True((await store.Quorum.WriteAsync(key, new RegisterDraft { Slot = VersionId.Null, IsRemoval = true }, default)).IsOk);
        await store.DelayAsync(TimeSpan.FromMilliseconds(100));
    }

    private static async Task HealAsync(QuorumFixture store, RegisterKey key)
    {
        await store.DelayAsync(TimeSpan.FromMilliseconds(50));
        PreparedRegister prepared = await store.Quorum.Settler.PrepareAsync(key, VersionId.Null, default);
        ValueGroup winner = prepared.Views!.Judge(VersionId.Null).Winner!;
        Assert.True((await store.Quorum.Settler.WriteBackAsync(prepared.Views, winner, prepared.Ballot, default)).IsChosen);
        await store.DelayAsync(TimeSpan.FromMilliseconds(100));
    }

    private static async Task RaiseRemovalAsync(FaultyDrive drive, RegisterKey key, VersionId slot)
    {
        RegisterEntry removal = (await drive.Inner.ReadAsync(key, slot, false, default)).Value.Entries.Single(entry => entry.IsRemoved);
        AcceptRequest again = new(key, removal with { Ballot = removal.Ballot.Next });
        Assert.True((await drive.Inner.AcceptAsync(again, default)).Value.IsAccepted);
    }

    private static async Task PromiseAsync(FaultyDrive[] drives, RegisterKey key, Ballot ballot)
    {
        foreach (FaultyDrive drive in drives)
        {
            Assert.True((await drive.Inner.PrepareAsync(key, ballot, null, default)).Value.IsPromised);
        }
    }

    private static async Task OutbidAsync(QuorumFixture store, FaultyDrive[] way, RegisterKey key)
    {
        ulong now = store.Engine.Clock.Next().Clock;
        foreach (FaultyDrive drive in way[1..])
        {
            await drive.Inner.PrepareAsync(key, new Ballot(now + (60_000UL << 16), 1), null, default);
        }

        foreach (FaultyDrive drive in way)
        {
            drive.Travel = () => store.DelayAsync(TimeSpan.FromSeconds(10));
            drive.Refuse = operation =>
            {
                if (operation == "Prepare" && drive.CallsOf("Prepare") == 2)
                {
                    _ = drive.Inner.PrepareAsync(key, new Ballot(now + (120_000UL << 16), 1), null, default).AsTask();
                }

                return DriveFault.None;
            };
        }
    }

    private static async Task AcceptAgainAsync(FaultyDrive[] drives, RegisterKey key, Ballot ballot)
    {
        foreach (FaultyDrive drive in drives)
        {
            PrepareReply promise = (await drive.Inner.PrepareAsync(key, ballot, null, default)).Value;
            RegisterEntry again = Assert.Single(promise.View!.Entries) with { Ballot = ballot, IsCommitted = false };
            Assert.True((await drive.Inner.AcceptAsync(new AcceptRequest(key, again), default)).Value.IsAccepted);
        }
    }

    private static async Task ReplaceAndRemoveAsync(RegisterQuorum quorum, RegisterKey key)
    {
        var two = await quorum.WriteAsync(
            key, new RegisterDraft { Slot = VersionId.Null, Body = PlainRecords.Encode("two") }, default);
        var gone = await quorum.WriteAsync(key, new RegisterDraft { Slot = VersionId.Null, IsRemoval = true }, default);
        Assert.True(two.IsOk && gone.IsOk);
    }

    // The delete: one drive does not answer. Its clearing away: only the first drive takes it, the others have promised a
    // higher ballot just before. The next question is heard by that drive and one other.
    private static void Interfere(FaultyDrive[] drives, RegisterKey key, Ballot ahead)
    {
        for (int position = 1; position < drives.Length; position++)
        {
            FaultyDrive drive = drives[position];
            bool isSilent = position >= 2;
            bool isLast = position == 3;
            int accepts = 0;
            int prepares = 0;
            drive.Refuse = operation =>
            {
                accepts += operation == "Accept" ? 1 : 0;
                prepares += operation == "Prepare" ? 1 : 0;
                if (operation == "Accept" && accepts == 2)
                {
                    _ = drive.Inner.PrepareAsync(key, ahead, null, default).AsTask();
                }

                return (operation == "Accept" && accepts == 1 && isLast) || (operation == "Prepare" && prepares == 2 && isSilent)
                    ? DriveFault.Io
                    : DriveFault.None;
            };
        }
    }
}

using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Healing;
using Cairn.Primitives.Ids;
using Cairn.UnitTests.Objects.Commit;
using Xunit;

namespace Cairn.UnitTests.Objects.Healing;

/// <summary>Values without data, so that only registers are healed; then what the drives themselves hold and did is looked at.</summary>
public sealed class RegisterHealerTests
{
    private static readonly RegisterKey Key = QuorumFixture.Key("k");

    // Regression: with nobody to ask there was nothing to heal, and the drive voted again for the row it had lost.
    [Fact]
    public void Damaged_register_votes_again_only_when_enough_others_have_told_of_it() => QuorumFixture.Run(4, async store =>
    {
        RegisterValue written = (await store.WriteAsync(Key, "value")).Value!;
        await store.SettleAsync();
        FaultyDrive damaged = store.Drives[0];
        await damaged.CommitAsync(new CommitRequest(Key, written.Slot, written.Ballot, [damaged.Id]), default);
        Array.ForEach(store.Drives[1..], drive => drive.IsOffline = true);
        Healer healer = new(store.Engine, new HealOptions());
        healer.OnDriveChanged();
        await store.DelayAsync(TimeSpan.FromSeconds(10));
        Assert.Single(await LinesAsync(damaged));
        Assert.False(healer.GetStatus().IsWhole);

        Array.ForEach(store.Drives[1..], drive => drive.IsOffline = false);
        await store.DelayAsync(TimeSpan.FromMinutes(2));
        Assert.Empty(await LinesAsync(damaged));
    });

    // The other drives have committed the value, and are just accepting it again under a higher ballot.
    [Fact]
    public void A_value_that_is_being_accepted_again_is_not_noted_again() => QuorumFixture.Run(4, async store =>
    {
        store.Engine.Commits.KindOf = static (_, _, _, _) => ChangeKind.Put;
        store.Engine.Commits.IsFollowed = static () => ValueTask.FromResult(true);
        RegisterKey key = QuorumFixture.Key("a");
        FaultyDrive[] drives = store.DrivesOf(key);
        drives[3].Miss(("Accept", 1));
        await store.WriteAsync(key, "one");
        await store.SettleAsync();
        Ballot higher = store.Engine.Clock.Next();
        foreach (FaultyDrive drive in drives[..3])
        {
            RegisterEntry held = Assert.Single((await drive.ReadAsync(key, null, false, default)).Value.Entries);
            AcceptRequest again = new(key, held with { Ballot = higher, IsCommitted = false });
            Assert.True((await drive.AcceptAsync(again, default)).Value.IsAccepted);
        }

        HealOutcome outcome = await new RegisterHealer(store.Engine).HealSlotAsync(
            key, VersionId.Null, store.Engine.HandleOf(drives[3].Id), default);

        Assert.Equal(HealVerdict.Healed, outcome.Verdict);
        Assert.Empty((await drives[3].ListNotesAsync(Ballot.Zero, 10, default)).Value);
    });

    // The target has promised a higher ballot, so the value is written back. Its third commit is on a slow drive.
    [Fact]
    public void A_slow_drive_does_not_get_a_committed_value_noted_again() => QuorumFixture.Run(4, async store =>
    {
        store.Engine.Commits.KindOf = static (_, _, _, _) => ChangeKind.Put;
        store.Engine.Commits.IsFollowed = static () => ValueTask.FromResult(true);
        FaultyDrive[] drives = store.DrivesOf(Key);
        drives[3].Miss(("Accept", 1));
        await store.WriteAsync(Key, "one");
        await store.SettleAsync();
        await drives[3].PrepareAsync(Key, store.Engine.Clock.Next(), null, default);
        drives[2].Hang("Prepare");

        Task<HealOutcome> healing = new RegisterHealer(store.Engine)
            .HealSlotAsync(Key, VersionId.Null, store.Engine.HandleOf(drives[3].Id), default).AsTask();
        await store.DelayAsync(TimeSpan.FromSeconds(3));
        drives[2].Release();

        Assert.Equal(HealVerdict.Healed, (await healing).Verdict);
        await store.SettleAsync();
        Assert.Empty((await drives[3].ListNotesAsync(Ballot.Zero, 10, default)).Value);
    });

    // Regression: one of three that was only slow was not asked at all, and the other alone is no quorum.
    [Fact]
    public void A_drive_that_is_set_aside_has_its_say_where_others_are_too_few() => QuorumFixture.Run(3, async store =>
    {
        store.Drives[0].IsOffline = true;
        await store.WriteAsync(Key, "value");
        await store.SettleAsync();
        store.Drives[0].IsOffline = false;
        store.Engine.HandleOf(store.Drives[1].Id).Timing.IsDoubted = true;
        RegisterHealer healer = new(store.Engine);
        HealOutcome outcome = await healer.HealSlotAsync(
            Key, VersionId.Null, store.Engine.HandleOf(store.Drives[0].Id), default);
        Assert.Equal(HealVerdict.Healed, outcome.Verdict);
    });

    // Regression: the newest came first; the drive then refused all others, which were written again on every drive.
    [Fact]
    public void Rebuild_of_many_versions_asks_nothing_of_drives_that_have_them() => QuorumFixture.Run(4, async store =>
    {
        await store.MakeBucketAsync();
        for (int version = 0; version < 20; version++)
        {
            Assert.True((await store.WriteAsync(Key, "v" + version, isVersion: true)).IsOk);
        }

        await store.SettleAsync();
        await store.ReplaceAsync(0);
        int accepts = store.Drives[1].CallsOf("Accept");
        Healer healer = new(store.Engine, new HealOptions());
        healer.OnDriveChanged();
        await store.DelayAsync(TimeSpan.FromMinutes(2));
        Assert.Equal(DriveState.Online, store.Drives[0].State);
        Assert.Equal(accepts, store.Drives[1].CallsOf("Accept"));
    });

    private static async Task<IReadOnlyList<MissedWrite>> LinesAsync(FaultyDrive drive) =>
        (await drive.Inner.ListMissedAsync(drive.Id, null, 10, default)).Value!;
}

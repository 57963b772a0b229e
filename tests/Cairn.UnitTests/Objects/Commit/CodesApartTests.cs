using Cairn.Drives;
using Cairn.Drives.Fencing;
using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Layout;
using Cairn.Primitives.Ids;
using Xunit;

namespace Cairn.UnitTests.Objects.Commit;

/// <summary>
/// Coordinators in different stages of a change from 2+2 to 4+4. The first four drives hold the old positions. The
/// numbers of the arguments are those of "Changing the erasure code" in docs/design/commit-proof.md.
/// </summary>
public sealed class CodesApartTests
{
    private const int OldWidth = 4;
    private const int NewWidth = 8;

    private static readonly RegisterKey Key = QuorumFixture.Key("a");
    private static readonly StoreLayout[] Layouts = PlanStages();

    private enum Stage
    {
        Before,
        Announced,
        Encoding,
        Joint,
        Complete,
    }

    // Argument 1. The write is on three old positions, and the read asks none of them.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_write_with_an_old_quorum_would_be_lost_after_the_change_and_is_refused_by_the_fence(bool isFenced) =>
        Run(async store =>
        {
            IDrive[] drives = await FenceAsync(store, isFenced ? Layouts[(int)Stage.Complete].Progress.Floor : 0);
            await using StoreEngine behind = Compose(store, Stage.Encoding, drives);
            await using StoreEngine ahead = Compose(store, Stage.Complete, drives);
            SetOffline(store, 3, 4, 5, 6, 7);
            Assert.Equal(!isFenced, (await WriteAsync(behind, "one")).IsOk);
            SetOffline(store, 0, 1, 2);
            Assert.Null(await ReadAsync(ahead));
        });

    // Argument 2. The commit is lost, so only the accepts show that the value was chosen.
    [Theory]
    [InlineData((int)Stage.Encoding, new[] { 3, 4, 5, 6, 7 })]
    [InlineData((int)Stage.Complete, new[] { 0, 1, 2 })]
    public void The_joint_stage_finds_a_value_that_only_one_kind_of_quorum_has_chosen(int stage, int[] missing) =>
        Run(async store =>
        {
            await using StoreEngine writer = Compose(store, (Stage)stage, await FenceAsync(store));
            await using StoreEngine reader = Compose(store, Stage.Joint, await FenceAsync(store));
            Array.ForEach(store.Drives, drive => drive.Miss(("Commit", 1)));
            SetOffline(store, missing);
            Assert.True((await WriteAsync(writer, "one")).IsOk);
            await store.SettleAsync();
            SetOffline(store);
            Assert.Equal("one", await ReadAsync(reader));
        });

    // Argument 3. Four holders include an old quorum and k shards, but the loss of any of them would destroy the data.
    [Theory]
    [InlineData(4, false)]
    [InlineData(5, true)]
    public void Data_of_the_wider_code_needs_as_many_holders_as_its_own_write_quorum(int holders, bool isChosen) =>
        Run(async store =>
        {
            await using StoreEngine engine = Compose(store, Stage.Encoding, await FenceAsync(store));
            DataPiece piece = new(new DataId(1, 1), 100, new ErasureCode(4, 4));
            RegisterEntry entry = Version(10) with { Body = PlainRecords.Encode("one", piece), Data = [piece.Id] };
            ReplicaViews views = Promise(engine, position => new(true, At(20), position < holders ? [entry] : []));
            Assert.Equal(isChosen, views.Judge(entry.Slot).Winner is not null);

            Proposal proposal = Proposal.Again(Key, entry, 4, entry.Ballot) with
            {
                InlineShards = [.. Enumerable.Repeat<ReadOnlyMemory<byte>>(new byte[25], NewWidth)],
                InlinePositions = engine.PartitionOf(Key).All,
            };
            SetOffline(store, [.. Enumerable.Range(holders, NewWidth - holders)]);
            AcceptRound round = await engine.Quorum.Settler.ProposeAsync(engine.PartitionOf(Key), proposal, default);
            Assert.Equal(isChosen, round.IsChosen);
        });

    // Argument 5. A conditional write reaches five positions, but only one old position, and after the copy's scan.
    // An old quorum has meanwhile settled a rival, which the copy brings to every position.
    [Fact]
    public void A_version_that_an_old_quorum_ruled_out_does_not_appear_although_a_new_quorum_holds_it() =>
        Run(async store =>
        {
            RegisterEntry rival = Version(10) with { Ballot = At(30), ExcludesYounger = true };
            for (int position = 0; position < NewWidth; position++)
            {
                FaultyDrive drive = store.Drives[position];
                RegisterEntry[] entries = position >= OldWidth - 1 ? [Version(20), rival] : [rival];
                foreach (RegisterEntry entry in entries)
                {
                    Assert.True((await drive.AcceptAsync(new AcceptRequest(Key, entry), default)).Value.IsAccepted);
                }

                await drive.CommitAsync(new CommitRequest(Key, rival.Slot, rival.Ballot, []), default);
            }

            await using StoreEngine engine = Compose(store, Stage.Complete, await FenceAsync(store));
            SetOffline(store, 0, 1, 2);
            Assert.Equal("v10", await ReadAsync(engine));
        });

    // Argument 6, for a coordinator that does not know the added positions and for one that cannot reach them.
    [Theory]
    [InlineData((int)Stage.Before)]
    [InlineData((int)Stage.Encoding)]
    public void A_tombstone_that_the_added_positions_lack_is_kept_so_their_value_does_not_return(int stage) =>
        Run(async store =>
        {
            IDrive[] drives = await FenceAsync(store);
            await using StoreEngine writer = Compose(store, Stage.Announced, drives);
            await using StoreEngine remover = Compose(store, (Stage)stage, drives);
            await using StoreEngine reader = Compose(store, Stage.Joint, drives);
            Assert.True((await WriteAsync(writer, "one")).IsOk);
            await store.SettleAsync();
            SetOffline(store, 4, 5, 6, 7);
            Assert.True((await WriteAsync(remover, null)).IsOk);
            await store.SettleAsync();
            SetOffline(store);
            Assert.Null(await ReadAsync(reader));
        });

    // Argument 7. The old positions have collected a removal at ballot 50, of which the added ones know nothing.
    [Theory]
    [InlineData((int)Stage.Announced, 50)]
    [InlineData((int)Stage.Joint, 50)]
    [InlineData((int)Stage.Complete, 5)]
    public void The_floors_of_added_positions_count_only_after_the_change(int stage, ulong since) =>
        Run(async store =>
        {
            await using StoreEngine engine = Compose(store, (Stage)stage, await FenceAsync(store));
            ReplicaViews views = Promise(
                engine, position => new(true, At(100), []) { Floor = At(position < OldWidth ? 50UL : 5) });
            Assert.Equal(At(since), views.NothingChosenSince(VersionId.Null));
        });

    private static void Run(Func<QuorumFixture, Task> scenario) =>
        QuorumFixture.Run(NewWidth, scenario, seeds: 1, relayout: _ => Layouts[(int)Stage.Complete]);

    private static StoreLayout[] PlanStages()
    {
        LayoutDrive[] drives =
            [.. Enumerable.Range(0, NewWidth).Select(at => new LayoutDrive(QuorumFixture.IdOf(at), "node"))];
        List<StoreLayout> layouts = [new StoreLayout(1, drives, OldWidth, 2, 1, TableOf(OldWidth))];
        layouts.Add(CodeSteps.Begin(layouts[0], drives, new CodeChoice(NewWidth, 4, 2), TableOf(NewWidth), default));
        while (layouts[^1].CodeChange is not null)
        {
            StoreLayout done = CodeSteps.MarkDone(layouts[^1], Enumerable.Range(0, StoreLayout.PartitionCount));
            layouts.Add(CodeSteps.Advance(LayoutSteps.RaiseFloor(done, done.Epoch)));
        }

        return [.. layouts];

        static ushort[] TableOf(int width) =>
            [.. Enumerable.Range(0, width * StoreLayout.PartitionCount).Select(index => (ushort)(index % width))];
    }

    private static StoreEngine Compose(QuorumFixture store, Stage stage, IDrive[] drives) =>
        store.Compose(Layouts[(int)stage], drives);

    private static async Task<IDrive[]> FenceAsync(QuorumFixture store, long floor = 0)
    {
        List<IDrive> drives = [];
        foreach (FaultyDrive drive in store.Drives)
        {
            EpochFence fence = new();
            await fence.RaiseAsync(floor, default);
            drives.Add(new FencedDrive(drive, fence));
        }

        return [.. drives];
    }

    private static void SetOffline(QuorumFixture store, params int[] positions)
    {
        for (int position = 0; position < NewWidth; position++)
        {
            store.Drives[position].IsOffline = positions.Contains(position);
        }
    }

    private static ReplicaViews Promise(StoreEngine engine, Func<int, RegisterView> viewOf)
    {
        ReplicaViews views = new(Key, null, engine.PartitionOf(Key), new PlainRecords()) { IsPromised = true };
        for (int position = 0; position < NewWidth; position++)
        {
            views.Add(position, viewOf(position));
        }

        return views;
    }

    // A null text removes the value.
    private static ValueTask<ObjectResult<RegisterValue>> WriteAsync(StoreEngine engine, string? text)
    {
        RegisterDraft draft = new() { Slot = VersionId.Null, IsRemoval = text is null };
        draft = text is null ? draft : draft with { Body = PlainRecords.Encode(text) };
        return engine.Quorum.WriteAsync(Key, draft, default);
    }

    private static async Task<string?> ReadAsync(StoreEngine engine)
    {
        ResolvedRegister state = (await engine.Quorum.ReadAsync(Key, null, withInline: false, default)).Demand();
        return state.Current is null ? null : PlainRecords.TextOf(state.Current.Body);
    }

    private static RegisterEntry Version(ulong birth) => new()
    {
        Slot = new VersionId(At(birth)),
        Birth = At(birth),
        Ballot = At(birth),
        Body = PlainRecords.Encode("v" + birth),
    };

    private static Ballot At(ulong clock) => new(clock, 1);
}

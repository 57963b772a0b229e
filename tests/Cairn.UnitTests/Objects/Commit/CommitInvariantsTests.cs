using System.Diagnostics;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;
using Cairn.Primitives.Jobs;
using Xunit;

namespace Cairn.UnitTests.Objects.Commit;

/// <summary>A broken rule of the commit protocol stops the operation before the drives store its result.</summary>
public sealed class CommitInvariantsTests
{
    private static readonly RegisterKey Key = QuorumFixture.Key("a");
    private static readonly RegisterDraft Draft = new() { Slot = VersionId.Null, Body = PlainRecords.Encode("new") };

    [Fact]
    public void Malformed_value_reaches_no_drive_and_leaves_the_key_writable() => QuorumFixture.Run(4, async store =>
    {
        VersionId version = (await store.WriteAsync(Key, "old", isVersion: true)).Value!.Slot;
        await store.SettleAsync();
        Array.ForEach(store.Drives, drive => drive.Log.Clear());
        RegisterDraft[] malformed = [Draft with { IsRemoval = true }, Draft with { Data = [new DataId(1, 2)] }];
        foreach (RegisterDraft draft in malformed)
        {
            await AssertBrokenAsync(store.Quorum.WriteAsync(Key, draft, default));
            await AssertBrokenAsync(store.Quorum.MutateAsync(Key, null, _ => MutationDecision.Accept(draft), default));
        }

        await AssertBrokenAsync(store.Quorum.WriteAsync(Key, Draft with { Slot = version }, default));
        Assert.All(store.Drives, drive => Assert.DoesNotContain("Accept", drive.Log));
        Assert.Equal("old", await store.ReadTextAsync(Key));
        Assert.True((await store.WriteAsync(Key, "next")).IsOk);
    });

    [Fact]
    public void Value_is_not_written_back_without_promises() => QuorumFixture.Run(4, async store =>
    {
        await store.WriteAsync(Key, "old");
        RegisterSettler settler = store.Quorum.Settler;
        PreparedRegister prepared = await settler.PrepareAsync(Key, null, default);
        ReplicaViews empty = new(Key, null, store.Engine.PartitionOf(Key), store.Engine.Records) { IsPromised = true };
        await AssertBrokenAsync(settler.WriteBackAsync(empty, prepared.Judgement.Current!, prepared.Ballot, default));
    });

    [Theory]
    [InlineData(2, 0)]
    [InlineData(3, 4)]
    public void Value_with_too_few_holders_is_not_committed(int holders, int dataShards) =>
        QuorumFixture.Run(4, async store =>
        {
            List<Exception> failures = [];
            await using BackgroundWork background = new(store.World.Root.Work, failures.Add);
            CommitSender commits = new(background, store.Engine.Options.CommitBacklog, store.Engine.Tombstones);
            Proposal proposal = Proposal.Of(Key, Draft with { DataShards = dataShards }, store.Engine.Clock.Next());
            commits.Send(store.Engine.PartitionOf(Key), proposal, PositionSet.First(holders));
            await store.SettleAsync();
            Assert.IsType<UnreachableException>(Assert.Single(failures));
            Assert.All(store.Drives, drive => Assert.DoesNotContain("Commit", drive.Log));
        });

    [Fact]
    public void Outcome_cannot_contradict_the_accepts() => QuorumFixture.Run(4, async store =>
    {
        Proposal proposal = Proposal.Of(Key, Draft, store.Engine.Clock.Next());
        AcceptRound round = new(store.Engine.PartitionOf(Key), proposal, store.Engine.Commits, store.Engine);
        Assert.Throws<UnreachableException>(round.CheckHolders);
        round.Start();
        await round.WaitAsync(default);
        Assert.Throws<UnreachableException>(() => CommitInvariants.CheckFate(round, ProposalFate.Dead));
    });

    [Fact]
    public void Checks_of_a_valid_write_allocate_nothing() => QuorumFixture.Run(4, async store =>
    {
        PreparedRegister prepared = await store.Quorum.Settler.PrepareAsync(Key, null, default);
        Proposal proposal = Proposal.Of(Key, Draft, prepared.Ballot);
        AcceptRound round = await store.Quorum.Settler.ProposeAsync(store.Engine.PartitionOf(Key), proposal, default);

        // The first call loads the messages.
        MeasureBytes();
        Assert.Equal(0, MeasureBytes());

        long MeasureBytes()
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            CommitInvariants.CheckPromises(prepared.Views!);
            CommitInvariants.CheckNewValue(proposal, isPrepared: false);
            round.CheckHolders();
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    });

    private static Task<UnreachableException> AssertBrokenAsync<T>(ValueTask<T> operation) =>
        Assert.ThrowsAsync<UnreachableException>(operation.AsTask);
}

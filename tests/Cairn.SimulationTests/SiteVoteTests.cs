using Cairn.Federation;
using Cairn.Objects;
using Cairn.Objects.Records;
using Cairn.Objects.Sites;
using Cairn.Objects.Sites.Intents;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Sites;
using Cairn.TestSupport.Simulation.Stores;
using Xunit;

namespace Cairn.SimulationTests;

/// <summary>Writes in mode quorum that meet each other, or lose their site half way.</summary>
[Trait("suite", "gate")]
public sealed class SiteVoteTests
{
    private const string Bucket = "bucket", Key = "key";

    private static readonly PutRequest Put = new() { Bucket = Bucket, Key = Key };
    private static readonly PutRequest Create = Put with { Condition = new WriteCondition(MustNotExist: true, null) };

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    public void Of_conditional_writes_at_all_sites_exactly_one_wins(int sites) => Run(sites, async (all, _) =>
    {
        for (int round = 0; round < 40; round++)
        {
            ObjectResult<PutReceipt>[] puts = await Task.WhenAll(
                all.Sites.Select(site => all.PutAsync(site, Create with { Key = $"{round}" }, all.Contents.Create(100))));
            Assert.Single(puts, put => put.IsOk);
            Assert.All(puts.Where(put => !put.IsOk), put => Assert.Equal(ObjectError.PreconditionFailed, put.Error));
        }

        await all.AwaitNoIntentsAsync();
        Assert.Empty(await SimFederation.ConflictsOfAsync(all.Sites[0]));
    });

    [Fact]
    public void Site_that_has_missed_the_purge_of_a_version_does_not_build_on_it() => Run(3, async (all, late) =>
    {
        await late.CallAsync(
            store => store.UpdateBucketAsync(Bucket, found => found with { Versioning = BucketVersioning.Enabled }, default));
        PutReceipt purged = (await all.PutAsync(late, Put, all.Contents.Create(100))).Demand();
        await all.SettleAsync();

        // The purge is not pushed, and the log takes longer to tell of it than the next write does.
        (await all.Sites[1].CallAsync(async store =>
        {
            store.Replicas.Guard = null;
            return await store.DeleteAsync(Bucket, Key, purged.Version, null, default);
        })).Demand();
        all.Network.Faults.CutBoth(late.Address, all.Sites[2].Address);
        PutRequest replace = Put with { Condition = new WriteCondition(MustNotExist: false, [purged.ETag]) };
        Assert.NotNull(await SimFederation.ReadAsync(late, Bucket, Key));
        Assert.Equal(ObjectError.NoSuchKey, (await all.PutAsync(late, replace, all.Contents.Create(8))).Error);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Condition_holds_at_a_site_that_lacks_the_version_yet(bool isInParts) => Run(3, async (all, origin) =>
    {
        SimSite late = all.Sites[2];
        all.Network.Faults.CutBoth(origin.Address, late.Address);
        PutReceipt first = (await all.PutAsync(origin, Create, all.Contents.Create(100))).Demand();
        Assert.Null(await SimFederation.ReadAsync(late, Bucket, Key));
        PutRequest replace = Put with { Condition = new WriteCondition(MustNotExist: false, [first.ETag]) };
        Content content = all.Contents.Create(8);
        ObjectResult<PutReceipt> second =
            await (isInParts ? SiteClient.UploadAsync(late, all.World.Random, replace, [content]) : all.PutAsync(late, replace, content));
        Assert.Equal(ObjectError.None, second.Error);
    });

    [Fact]
    public void Many_writers_of_one_key_all_succeed() => Run(3, async (all, _) => Assert.All(
        await Task.WhenAll(Enumerable.Range(0, 60).Select(number => all.PutAsync(all.Sites[number % 3], Put, all.Contents.Create(100)))),
        put => Assert.Equal(ObjectError.None, put.Error)));

    [Fact]
    public void Write_without_votes_is_never_shown() => Run(3, async (all, origin) =>
    {
        await InterruptAsync(origin, Step.Propose, () => all.Isolate(origin));
        Assert.Equal(ObjectError.OutcomeUnknown, (await all.PutAsync(origin, Put, all.Contents.Create(100))).Error);
        Assert.Null(await SimFederation.ReadAsync(origin, Bucket, Key));
        all.Network.Faults.Clear();
        await all.SettleAsync();
        await all.AwaitNoIntentsAsync();
        Assert.All(await ReadAllAsync(all), Assert.Null);
    });

    [Theory]
    [InlineData(100)]
    [InlineData(700_000)]
    public void Write_that_was_shown_is_finished_by_the_others_when_its_site_is_lost(int size) => Run(3, async (all, origin) =>
    {
        Content content = await LoseAfterCommitAsync(all, origin, size);
        Assert.All(await ReadAllAsync(all), Assert.Null);
        Assert.Equal(ObjectError.Conflict, (await all.PutAsync(all.Sites[1], Create, all.Contents.Create(8))).Error);
        await all.AwaitNoIntentsAsync();
        Assert.All(await ReadAllAsync(all), bytes => Assert.Equal(content.Bytes, bytes));
        Assert.Equal(ObjectError.PreconditionFailed, (await all.PutAsync(all.Sites[1], Create, all.Contents.Create(8))).Error);
    });

    [Fact]
    public void Write_that_its_site_never_committed_is_given_up_when_that_site_returns() => Run(3, async (all, origin) =>
    {
        await InterruptAsync(origin, Step.Commit, () => origin.Kill(losesPower: true));
        await Assert.ThrowsAsync<ProcessKilledException>(() => all.PutAsync(origin, Create, all.Contents.Create(100)));
        Assert.NotEqual(0, (await Task.WhenAll(all.Sites.Skip(1).Select(SimFederation.CountIntentsAsync))).Sum());
        await origin.StartAsync();
        await all.AwaitNoIntentsAsync();
        Assert.All(await ReadAllAsync(all), Assert.Null);
        Assert.Equal(ObjectError.None, (await all.PutAsync(all.Sites[1], Create, all.Contents.Create(8))).Error);
    });

    [Fact]
    public void Site_that_stood_still_past_its_deadline_does_not_commit_on_its_old_votes() => Run(3, async (all, origin) =>
    {
        TaskCompletionSource stopped = new();
        await InterruptAsync(origin, Step.Commit, () => stopped.TrySetResult(), TimeSpan.FromMinutes(1));
        Task<ObjectResult<PutReceipt>> late = all.PutAsync(origin, Put, all.Contents.Create(100));
        await stopped.Task;
        await all.AwaitNoIntentsAsync();
        Assert.Equal(ObjectError.OutcomeUnknown, (await late).Error);
        Assert.All(await ReadAllAsync(all), Assert.Null);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Survivor_of_two_waits_until_the_other_is_removed(bool hasForgotten) => Run(2, async (all, origin) =>
    {
        SimSite survivor = all.Sites[1];
        Content content = await LoseAfterCommitAsync(all, origin, 100);
        await all.World.DelayAsync(TimeSpan.FromMinutes(2));
        Assert.Equal(1, await SimFederation.CountIntentsAsync(survivor));
        await survivor.CallAsync(async store =>
        {
            await (hasForgotten ? store.Replicas.FenceAsync(default) : ValueTask.CompletedTask);
            return true;
        });
        Assert.True(await survivor.AskAsync((_, site) => site.RemoveAsync(origin.Name, default)));
        await all.AwaitNoIntentsAsync();
        Assert.Equal(hasForgotten ? null : content.Bytes, await SimFederation.ReadAsync(survivor, Bucket, Key));
        Assert.Equal(
            hasForgotten ? [(ConflictReason.Unfinished, content.ETag)] : [],
            (await SimFederation.ConflictsOfAsync(survivor)).Select(entry => (entry.Reason, entry.Write.ETag)));
    });

    private static void Run(int sites, Func<SimFederation, SimSite, Task> scenario)
    {
        World world = new(1);
        world.Run(async () =>
        {
            SimFederation all =
                new(world, [.. Enumerable.Repeat(1, sites)], (_, options) => options with { Mode = ReplicationMode.Quorum });
            await all.StartAsync();
            (await all.Sites[0].CallAsync(store => store.CreateBucketAsync(Bucket, default))).Demand();
            await all.SettleAsync();
            await scenario(all, all.Sites[0]);
        });
    }

    private static async Task<Content> LoseAfterCommitAsync(SimFederation all, SimSite origin, int size)
    {
        Content content = all.Contents.Create(size);
        TaskCompletionSource committed = new();
        await InterruptAsync(origin, Step.Confirm, () =>
        {
            all.Isolate(origin);
            committed.SetResult();
        });
        Task put = all.PutAsync(origin, Create, content);
        await committed.Task;
        Assert.Equal(content.Bytes, await SimFederation.ReadAsync(origin, Bucket, Key));
        origin.Kill(losesPower: false);
        all.Network.Faults.Clear();
        await Assert.ThrowsAsync<ProcessKilledException>(() => put);
        await all.AwaitAsync(
            async () => (await SimFederation.StatusOfAsync(all.Sites[1])).Others.Any(other => other.Problem is not null),
            () => "Nobody misses the site.");
        return content;
    }

    private static Task<byte[]?[]> ReadAllAsync(SimFederation all) =>
        Task.WhenAll(all.Sites.Where(site => site.IsUp).Select(site => SimFederation.ReadAsync(site, Bucket, Key)));

    private static Task<IWriteGuard> InterruptAsync(SimSite site, Step before, Action fault, TimeSpan pause = default) =>
        site.CallAsync(store =>
        {
            store.Replicas.Guard = new Interruption(store.Replicas.Guard!, step =>
            {
                (step == before ? fault : null)?.Invoke();
                return step == before && pause != default ? site.World.DelayAsync(pause) : Task.CompletedTask;
            });
            return ValueTask.FromResult(store.Replicas.Guard);
        });

    private enum Step
    {
        Propose,
        Commit,
        Confirm,
    }

    private sealed class Interruption(IWriteGuard guard, Func<Step, Task> before) : IWriteGuard, IWriteVoters
    {
        private IWriteVoters? _voters;

        public async ValueTask<ObjectResult<IWriteVoters?>> AdmitAsync(SlotName name, CancellationToken cancellationToken)
        {
            _voters = (await guard.AdmitAsync(name, cancellationToken)).Demand();
            return new ObjectResult<IWriteVoters?>(ObjectError.None, this);
        }

        public async ValueTask<ObjectResult<Ballot>> ProposeAsync(WriteIntent intent)
        {
            await before(Step.Propose);
            ObjectResult<Ballot> votes = await _voters!.ProposeAsync(intent);
            await before(Step.Commit);
            return votes;
        }

        public ValueTask<bool> WithdrawAsync() => _voters!.WithdrawAsync();

        public async ValueTask<bool> ConfirmAsync(VersionId slot)
        {
            await before(Step.Confirm);
            return await _voters!.ConfirmAsync(slot);
        }
    }
}

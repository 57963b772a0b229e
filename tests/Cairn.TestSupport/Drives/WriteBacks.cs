using System.Runtime.CompilerServices;
using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Store;
using Cairn.Primitives;
using Cairn.Primitives.Ids;

namespace Cairn.TestSupport.Drives;

/// <summary>Does to a version what a drain or healing does when a drive refuses its old ballot. It moves no data.</summary>
internal static class WriteBacks
{
    /// <summary>Settles the current version of a key again under a fresh ballot.</summary>
    public static async Task SettleAsync(ObjectStore store, string bucket, string key, CancellationToken cancellationToken)
    {
        RegisterKey register = RegisterNames.OfObject((await store.GetBucketAsync(bucket, cancellationToken)).Demand().Id, key);
        VersionId slot = (await store.DescribeAsync(bucket, key, null, cancellationToken)).Demand().Version;
        RegisterSettler settler = EngineOf(store).Quorum.Settler;
        PreparedRegister prepared = await settler.PrepareAsync(register, slot, cancellationToken, awaitsCommits: true);
        AcceptRound round = await settler.WriteBackAsync(
            prepared.Views!, prepared.Views!.Judge(slot).Winner!, prepared.Ballot, cancellationToken);
        Check.Invariant(round.IsChosen);
        await AwaitCommitsAsync(store, cancellationToken);
    }

    /// <summary>Waits until the drives know the outcome of all writes. A change before that is logged as a new version.</summary>
    public static async Task AwaitCommitsAsync(ObjectStore store, CancellationToken cancellationToken)
    {
        while (Volatile.Read(ref UnderWayOf(EngineOf(store).Commits)) > 0)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(5), TimeProvider.System, cancellationToken);
        }
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_underWay")]
    private static extern ref int UnderWayOf(CommitSender sender);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_engine")]
    private static extern ref StoreEngine EngineOf(ObjectStore store);
}

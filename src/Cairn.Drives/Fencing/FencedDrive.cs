using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Fencing;

/// <summary>A drive of this node behind the fence that all its drives share.</summary>
/// <remarks>
/// A call without an epoch counts as epoch 0, which stands for a layout that has never changed.
/// The fence applies to calls that take part in decisions: accepts, prepares, reads and listings. It also applies to
/// evictions, because the partition may have moved back to this drive. Other calls (shards without a referrer, commits
/// of chosen values, journals) change no decision, whoever sends them.
/// A caller with an outdated layout sees tombstones as pending. It does not know which drives may still hold the
/// deleted value, so it must not purge the tombstone, and tombstone collection (Forgetting) purges only tombstones that
/// it knows to be committed. Reporting a committed value as pending costs a reader only a round trip.
/// </remarks>
public sealed class FencedDrive(IDrive inner, EpochFence fence) : DelegatingDrive(inner)
{
    private volatile Caller? _latest;

    /// <summary>Offline until the fence is open, so that no caller relies on a drive that would refuse.</summary>
    public override DriveState State => fence.IsOpen ? Inner.State : DriveState.Offline;

    public override IDrive At(long epoch)
    {
        Caller? latest = _latest;
        if (latest?.Epoch != epoch)
        {
            _latest = latest = new Caller(this, Inner.At(epoch), fence, epoch);
        }

        return latest;
    }

    public override ValueTask<DriveResult<AcceptReply>> AcceptAsync(
        AcceptRequest request, CancellationToken cancellationToken) => At(0).AcceptAsync(request, cancellationToken);

    public override ValueTask<DriveResult<PrepareReply>> PrepareAsync(
        RegisterKey key, Ballot ballot, VersionId? slot, CancellationToken cancellationToken) =>
        At(0).PrepareAsync(key, ballot, slot, cancellationToken);

    public override ValueTask<DriveResult<RegisterView>> ReadAsync(
        RegisterKey key, VersionId? slot, bool withInline, CancellationToken cancellationToken) =>
        At(0).ReadAsync(key, slot, withInline, cancellationToken);

    public override ValueTask<DriveResult<ListReply>> ListAsync(
        ListRequest request, CancellationToken cancellationToken) => At(0).ListAsync(request, cancellationToken);

#pragma warning disable CA2215 // The inner drive is not owned: it still stores its node's vote after it has left the layout.
    public override ValueTask DisposeAsync() => ValueTask.CompletedTask;
#pragma warning restore CA2215

    private sealed class Caller(FencedDrive drive, IDrive inner, EpochFence fence, long epoch) : DelegatingDrive(inner)
    {
        public long Epoch => epoch;

        public override DriveState State => drive.State;

        public override ValueTask<DriveResult<AcceptReply>> AcceptAsync(
            AcceptRequest request, CancellationToken cancellationToken) =>
            PassAsync(
                static (drive, call) => drive.AcceptAsync(call.request, call.cancellationToken),
                (request, cancellationToken));

        public override ValueTask<DriveResult<PrepareReply>> PrepareAsync(
            RegisterKey key, Ballot ballot, VersionId? slot, CancellationToken cancellationToken) =>
            PassAsync(
                static (drive, call) => drive.PrepareAsync(call.key, call.ballot, call.slot, call.cancellationToken),
                (key, ballot, slot, cancellationToken));

        public override ValueTask<DriveResult<RegisterView>> ReadAsync(
            RegisterKey key, VersionId? slot, bool withInline, CancellationToken cancellationToken)
        {
            ValueTask<DriveResult<RegisterView>> read = PassAsync(
                static (drive, call) => drive.ReadAsync(call.key, call.slot, call.withInline, call.cancellationToken),
                (key, slot, withInline, cancellationToken));
            return read.IsCompletedSuccessfully && fence.Newest <= epoch ? read : KeepRemovalsAsync(read);
        }

        public override ValueTask<DriveResult<ListReply>> ListAsync(
            ListRequest request, CancellationToken cancellationToken) =>
            PassAsync(
                static (drive, call) => drive.ListAsync(call.request, call.cancellationToken),
                (request, cancellationToken));

        // Nodes of the previous version send no epoch with an eviction. Nothing is evicted while the layout is stable.
        public override async ValueTask<DriveFault> EvictAsync(RegisterKey key, CancellationToken cancellationToken)
        {
            if (epoch == 0)
            {
                return await Inner.EvictAsync(key, cancellationToken);
            }

            if (!fence.TryEnter(epoch))
            {
                return DriveFault.Fenced;
            }

            try
            {
                return await Inner.EvictAsync(key, cancellationToken);
            }
            finally
            {
                fence.Exit(epoch);
            }
        }

        // The newest epoch is checked after the read, because a newer layout may have become known during it.
        private async ValueTask<DriveResult<RegisterView>> KeepRemovalsAsync(
            ValueTask<DriveResult<RegisterView>> pending)
        {
            DriveResult<RegisterView> read = await pending;
            return read.IsOk && fence.Newest > epoch
                ? read.Value with
                {
                    Entries = [.. read.Value.Entries.Select(
                        entry => entry.IsRemoved ? entry with { IsCommitted = false } : entry)],
                }
                : read;
        }

        // The arguments are passed separately, because every call to a drive comes through here and a closure would
        // allocate.
        private ValueTask<DriveResult<T>> PassAsync<T, TCall>(
            Func<IDrive, TCall, ValueTask<DriveResult<T>>> send, TCall call)
        {
            if (!fence.TryEnter(epoch))
            {
                return new ValueTask<DriveResult<T>>(DriveFault.Fenced);
            }

            bool isUnderWay = false;
            try
            {
                ValueTask<DriveResult<T>> answer = send(Inner, call);
                isUnderWay = !answer.IsCompleted;
                return isUnderWay ? EndAsync(answer) : answer;
            }
            finally
            {
                if (!isUnderWay)
                {
                    fence.Exit(epoch);
                }
            }
        }

        private async ValueTask<DriveResult<T>> EndAsync<T>(ValueTask<DriveResult<T>> answer)
        {
            try
            {
                return await answer;
            }
            finally
            {
                fence.Exit(epoch);
            }
        }
    }
}

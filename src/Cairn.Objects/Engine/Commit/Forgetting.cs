using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Commit;

/// <summary>
/// Collects ("forgets") a tombstone. This is safe once every drive of the partition votes and has committed the
/// tombstone durably.
/// </summary>
/// <remarks>
/// Rules:
/// Each drive is asked whether it holds the tombstone. It is not enough that all drives accepted it and received the
/// commit. Another coordinator may have found the tombstone pending and had some drives accept it under a higher
/// ballot, and on those drives the commit of the earlier ballot has no effect. If the other drives collected the
/// tombstone, it would remain on too few drives to look chosen, and the value that those drives still hold below it
/// would win.
/// "Every drive" means every drive that any coordinator may still ask. A drive that has left the partition may still
/// hold the removed value and serve it to readers with an older layout. No tombstone is collected until such readers
/// are fenced (Partition.HasFormerDrive). A drive that has joined the partition is missing from older layouts, so
/// drives do not report tombstones as committed to callers with such a layout (FencedDrive).
/// A tombstone also stays while any drive holds a value that only this tombstone proves was not chosen
/// (RegisterEntry.ExcludesYounger). While the layout changes, background work may outbid a client's write with a
/// tombstone. Such a tombstone stays too, because it is the only evidence that the write may start again.
/// Failure: if a drive does not respond or fails to collect the tombstone, a needless tombstone stays. No data is lost.
/// </remarks>
internal static class Forgetting
{
    public static async ValueTask TryAsync(Partition partition, RegisterKey key, VersionId slot, Ballot ballot)
    {
        // Check the states last: a drive that has lost its contents in the meantime is Recovering by now.
        if (await IsEverywhereAsync(partition, key, slot, ballot) && partition.Drives.All(drive => drive.State == DriveState.Online))
        {
#pragma warning disable CA2012 // All calls start before the first is awaited, and each is awaited once.
            ValueTask<DriveFault>[] calls =
                [.. partition.Drives.Select(drive => drive.ForgetAsync(key, slot, ballot))];
#pragma warning restore CA2012
            foreach (ValueTask<DriveFault> call in calls)
            {
                _ = await call;
            }
        }
    }

    public static async ValueTask<bool> IsEverywhereAsync(Partition partition, RegisterKey key, VersionId slot, Ballot ballot)
    {
        if (partition.HasFormerDrive)
        {
            return false;
        }

        foreach (DriveReplica drive in partition.Drives.SelectMany(replica => replica.Members))
        {
            DriveResult<RegisterView> view = await drive.ReadAsync(key, slot, withInline: false);
            RegisterEntry? held = view is { IsOk: true, Value.IsVoting: true }
                ? view.Value.Entries.FirstOrDefault(entry =>
                    entry is { IsRemoved: true, IsCommitted: true } && entry.Slot == slot && entry.Ballot == ballot)
                : null;
            if (held is null || view.Value.Entries.Any(other => !other.IsCommitted && held.Excludes(other)))
            {
                return false;
            }

            bool mayHaveOutbid = held.AloneSince is not null || (slot.IsNull && held.Birth != held.Ballot);
            if (mayHaveOutbid && partition.Layout.IsChanging)
            {
                return false;
            }
        }

        return true;
    }
}

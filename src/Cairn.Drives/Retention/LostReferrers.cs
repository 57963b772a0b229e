using Cairn.Drives.Commit;
using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Retention;

/// <summary>Removes the referrers of shards whose entries were lost with part of the index and have not returned.</summary>
/// <remarks>Only the removal of an entry releases its shards, so these would otherwise take space forever.</remarks>
internal static class LostReferrers
{
    /// <summary>Returns the referrers of a row that lie in one of the ranges.</summary>
    public static IEnumerable<ShardReferrer> Find(byte[] key, byte[] row, LostRange[] ranges) =>
        ranges.Length > 0 && key.Length == DataId.Size && RowSeal.IsIntact(IndexFamily.Shards, key, row)
            ? ShardRow.Decode(key, row).Referrers.Where(referrer => ranges.Any(range => range.Covers(referrer.Key)))
            : [];

    /// <summary>Removes the referrer unless its slot refers to the data. The shard itself stays.</summary>
    /// <returns>Whether the referrer was removed.</returns>
    public static async ValueTask<bool> TryRemoveAsync(BatchScope scope, byte[] key, ShardReferrer referrer)
    {
        DataId data = DataId.Read(key);
        RegisterEdit register = await RegisterEdit.OpenAsync(scope, referrer.Key);
        await register.PullSlotAsync(referrer.Slot);
        if (register.IsDamaged
            || register.Entries.Any(entry => entry.Slot == referrer.Slot && entry.Value.Data.Contains(data))
            || await scope.GetIntactAsync(IndexFamily.Shards, key) is not { } row)
        {
            return false;
        }

        scope.Put(IndexFamily.Shards, key, ShardRow.Decode(key, row).Without(referrer).Encode(key));
        return true;
    }
}

using Cairn.Drives.Index;
using Cairn.Drives.Os;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Records;

/// <summary>What the entries that refer to a shard say about it.</summary>
/// <param name="Position">The index under which the shard was stored, or null if no entry is readable.</param>
/// <param name="IsProven">An entry has the checksum of this inline shard.</param>
/// <param name="IsForeign">The entries have the checksum of other bytes, so the row comes from another drive.</param>
internal readonly record struct ShardOrigin(byte? Position, bool IsProven = false, bool IsForeign = false)
{
    /// <exception cref="DriveIoException">The device failed.</exception>
    public static ValueTask<ShardOrigin> ReadAsync(IDriveIndex index, DataId data, ShardRow shard) =>
        ReadAsync(data, shard, referrer => ReadSlotAsync(index, referrer, known: null));

    /// <exception cref="DriveIoException">The device failed.</exception>
    public static async ValueTask<ShardOrigin> ReadAsync(
        DataId data, ShardRow shard, Func<ShardReferrer, ValueTask<StoredEntry[]>> readSlot)
    {
        ShardOrigin origin = default;
        foreach (ShardReferrer referrer in shard.Referrers)
        {
            // The oldest entry comes first, because it has brought the shard. Later ones only refer to it.
            foreach (StoredEntry entry in await readSlot(referrer))
            {
                int piece = entry.Value.IndexOf(data);
                if (piece < 0)
                {
                    continue;
                }

                InlineProof proof = (shard.IsInline ? entry.Proofs.Find(piece) : null) ?? new(entry.Value.ShardIndex, 0);
                if (proof.Seal != 0 && proof.Seal == ShardRow.ComputeSeal(ShardRow.Key(data), referrer, shard.Inline))
                {
                    return new ShardOrigin(proof.Position, IsProven: true);
                }

                origin = new ShardOrigin(origin.Position ?? proof.Position, IsForeign: origin.IsForeign || proof.Seal != 0);
            }
        }

        return origin;
    }

    /// <summary>Reads the entries of a slot from the index, oldest first. The head is read unless it is known.</summary>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public static ValueTask<StoredEntry[]> ReadSlotAsync(IDriveIndex index, ShardReferrer referrer, RegisterHead? known)
    {
        return ReadSlotAsync(referrer, ReadHeadAsync, key => index.GetAsync(IndexFamily.Versions, key));

        async ValueTask<RegisterHead?> ReadHeadAsync(RegisterKey key) =>
            known is null && await index.GetAsync(IndexFamily.Heads, key.Encoded) is { } row
                ? RegisterHead.Decode(key.Encoded.Span, row)
                : known;
    }

    /// <summary>Reads the entries of a slot, oldest first.</summary>
    /// <exception cref="DriveIoException">The device failed.</exception>
    public static async ValueTask<StoredEntry[]> ReadSlotAsync(
        ShardReferrer referrer,
        Func<RegisterKey, ValueTask<RegisterHead?>> readHead,
        Func<byte[], ValueTask<byte[]?>> readVersion)
    {
        try
        {
            RegisterHead head = await readHead(referrer.Key) ?? RegisterHead.Empty;
            StoredEntry[] entries = [.. head.Entries.Where(entry => entry.Slot == referrer.Slot).Reverse()];
            byte[] key = VersionRow.Key(referrer.Key, referrer.Slot.IsNull ? head.NullBirth : referrer.Slot.Birth);
            return entries.Length == 0 && await readVersion(key) is { } row ? [VersionRow.Decode(key, row)] : entries;
        }
        catch (DriveIoException e) when (e.Fault == DriveFault.Corrupt)
        {
            // The shard may be needed although its entry is lost.
            return [];
        }
    }
}

using Cairn.Drives.Index;
using Cairn.Drives.Index.Packs;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Drives.Shards;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Salvage;

/// <summary>Copies the rows of Shards into a new index that already has the registers.</summary>
/// <remarks>
/// Invariants: no shard is dropped because its register is lost. It loses that referrer, and the drive retains it.
/// A value of a pack returns without its row only if that row, or its move to that pack, may be lost. Other values are
/// dead, and may belong to a position that the drive has given up.
/// </remarks>
internal sealed class ShardCopy(IndexCopy copy)
{
    private const IndexFamily Shards = IndexFamily.Shards;

    public void Run()
    {
        using PackReader packs = copy.Scan.Packs.OpenReader();
        foreach (ScannedRow row in copy.Read(Shards).Where(row => row.Key.Length == DataId.Size))
        {
            if (packs.Resolve(row.Key, row.Value) is not { } value)
            {
                copy.Scan.Lost.Add(Shards, row.Key);
                continue;
            }

            ShardRow shard = ShardRow.Decode(row.Key, value);
            bool isCertain = row.Doubt == RowDoubt.None;
            ShardReferrer[] lost =
                [.. shard.Referrers.Where(referrer => (!isCertain || MayBeLost(referrer.Key)) && !Refers(referrer, row.Key))];
            copy.Put(Shards, row.Key, lost.Length == 0 ? row.Value! : Without(shard, lost).Encode(row.Key));
            Array.ForEach(isCertain ? lost : [], referrer => ReportLost(referrer.Key));
        }

        if (copy.ChecksAll || copy.Scan.Lost.HasAny(Shards))
        {
            RecoverFromPacks();
        }

        CopyRescued();
    }

    /// <summary>Whether the new index has the row of a shard, and the row names the referrer.</summary>
    public bool IsReferredBy(DataId data, ShardReferrer referrer) => Find(ShardRow.Key(data))?.IsReferredBy(referrer) == true;

    /// <summary>Makes the row of a shard name a referrer. A shard file that has lost its row gets a new one.</summary>
    /// <returns>False if the shard is lost.</returns>
    public bool TryRefer(DataId data, ShardReferrer referrer)
    {
        byte[] key = ShardRow.Key(data);
        if ((Find(key) ?? DescribeFile(data)) is not { } shard)
        {
            copy.Scan.Lost.Add(Shards, key);
            return false;
        }

        if (!shard.IsReferredBy(referrer))
        {
            copy.Index.Put(Shards, key, shard.With(referrer).Encode(key));
        }

        return true;
    }

    /// <summary>Removes the referrers of a shard that the new index no longer has.</summary>
    public void Recheck(DataId data)
    {
        byte[] key = ShardRow.Key(data);
        if (Find(key) is { } shard && shard.Referrers.Where(referrer => !Refers(referrer, key)).ToArray() is [_, ..] lost)
        {
            copy.Index.Put(Shards, key, Without(shard, lost).Encode(key));
        }
    }

    private static ShardRow Without(ShardRow shard, ShardReferrer[] referrers) =>
        referrers.Aggregate(shard, (rest, referrer) => rest.Without(referrer));

    // A later entry of a key replaces an earlier one.
    private void RecoverFromPacks()
    {
        foreach ((byte[] key, PackPlace place, ReadOnlyMemory<byte> value) in copy.Scan.Packs.ListEntries())
        {
            copy.ThrowIfCanceled();
            bool isInLostRange = copy.Scan.Lost.Contains(Shards, key);
            if (!(copy.ChecksAll || isInLostRange))
            {
                continue;
            }

            // A lookup in the scan reads several files, so the new index answers for the values that are clearly live or dead.
            byte[]? copied = copy.Index.Find(Shards, key);
            if (copied.AsSpan().SequenceEqual(place.Encode()) || !RowSeal.IsIntact(Shards, key, value.Span))
            {
                continue;
            }

            // If the value that a certain row points to is unreadable, only a later copy can replace it.
            ScannedRow row = copied is null && !isInLostRange ? new(key, null, RowDoubt.None) : copy.Scan.Find(Shards, key);
            if (row is { Doubt: RowDoubt.None, Value: not null } && !(isInLostRange && IsMove(row, place)))
            {
                continue;
            }

            ShardRow shard = ShardRow.Decode(key, value);
            ShardReferrer[] lost = [.. shard.Referrers.Where(referrer => !Refers(referrer, key))];
            if (lost.Length < shard.Referrers.Count
                || (row.Doubt != RowDoubt.None && shard.Referrers.All(referrer => IsInLostRange(referrer.Key))))
            {
                copy.Put(Shards, key, lost.Length == 0 ? place.Encode() : Without(shard, lost).Encode(key));
            }
        }
    }

    private bool IsMove(ScannedRow row, PackPlace place) =>
        PackPlace.TryDecode(row.Value, out PackPlace old) && old.Pack < place.Pack && copy.Scan.Packs.Resolve(row.Key, row.Value) is null;

    // Those packs cancel a dead value with an empty one.
    private void CopyRescued()
    {
        foreach ((byte[] key, _, ReadOnlyMemory<byte> value) in copy.RescuedShards.ListEntries())
        {
            if (Find(key) is { Referrers.Count: > 0 })
            {
                continue;
            }

            if (RowSeal.IsIntact(Shards, key, value.Span))
            {
                copy.Put(Shards, key, (ShardRow.Decode(key, value) with { Referrers = [] }).Encode(key));
            }
            else if (value.IsEmpty && copy.Scan.Find(Shards, key).Value is null)
            {
                copy.Index.Delete(Shards, key);
            }
        }
    }

    private ShardRow? Find(byte[] key) =>
        copy.Scan.Packs.Resolve(key, copy.Index.Find(Shards, key)) is { } row ? ShardRow.Decode(key, row) : null;

    private ShardRow? DescribeFile(DataId data)
    {
        if (copy.FindFileSize(data) - ShardLayout.HeaderSize is not ( >= 0 and long size))
        {
            return null;
        }

        long chunks = (size + ShardLayout.FrameSize - 1) / ShardLayout.FrameSize;
        return new ShardRow { Referrers = [], FileLength = Math.Max(0, size - (chunks * ShardLayout.ChecksumSize)) };
    }

    private bool MayBeLost(RegisterKey key) => copy.ChecksAll || IsInLostRange(key);

    private bool IsInLostRange(RegisterKey key) =>
        copy.Scan.Lost.Contains(IndexFamily.Heads, key.Encoded.Span) || copy.MayLackVersions(key);

    // A head that is in doubt and does not know the shard is older than the write of that shard.
    private void ReportLost(RegisterKey key)
    {
        if (copy.Scan.Find(IndexFamily.Heads, key.Encoded.Span) is { Value: null } or { Doubt: not RowDoubt.None })
        {
            copy.LoseHead(key);
        }
    }

    private bool Refers(ShardReferrer referrer, byte[] shardKey)
    {
        DataId data = DataId.Read(shardKey);
        ReadOnlySpan<byte> key = referrer.Key.Encoded.Span;
        if (copy.Index.Find(IndexFamily.Heads, key) is { } head && RegisterHead.Decode(key, head).Entries.Any(Names))
        {
            return true;
        }

        // The birth of the null version is recorded in the head, which may be lost.
        byte[] lower = referrer.Slot.IsNull ? KeyOrder.After(key) : VersionRow.Key(referrer.Key, referrer.Slot.Birth);
        byte[] upper = referrer.Slot.IsNull ? VersionRow.UpperBound(key) : KeyOrder.After(lower);
        return copy.Index.List(IndexFamily.Versions, lower, upper).Any(version => Names(VersionRow.Decode(version.Key, version.Row)));

        bool Names(StoredEntry entry) => entry.Slot == referrer.Slot && entry.Value.Data.Contains(data);
    }
}

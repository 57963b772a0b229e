using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Commit;

/// <summary>Gives the entries of an inline shard its proof, if the shard still has the given bytes.</summary>
internal sealed class InlineProofOperation(DataId data, ReadOnlyMemory<byte> inline, byte position) : FaultOperation
{
    public override bool NeedsRoom => true;

    /// <summary>Records the proof in all entries that refer to the shard.</summary>
    /// <param name="scope">The batch.</param>
    /// <param name="data">The shard.</param>
    /// <param name="shard">Its row.</param>
    /// <param name="position">Its position, or null if it is that of each entry.</param>
    public static async ValueTask RecordAsync(BatchScope scope, DataId data, ShardRow shard, byte? position)
    {
        foreach (ShardReferrer referrer in shard.Referrers)
        {
            RegisterEdit register = await RegisterEdit.OpenAsync(scope, referrer.Key);
            await register.PullSlotAsync(referrer.Slot);
            ulong seal = ShardRow.ComputeSeal(ShardRow.Key(data), referrer, shard.Inline);
            StoredEntry[] entries =
                [.. register.Entries.Where(entry => entry.Slot == referrer.Slot && entry.Value.IndexOf(data) >= 0)];
            foreach (StoredEntry entry in entries)
            {
                register.Replace(entry, Prove(entry, data, new InlineProof(position ?? entry.Value.ShardIndex, seal)));
            }

            if (entries.Length > 0)
            {
                await register.SaveAsync();
            }
        }
    }

    public override async ValueTask EvaluateAsync(BatchScope scope)
    {
        byte[] key = ShardRow.Key(data);
        if (await scope.GetIntactAsync(IndexFamily.Shards, key) is { } row
            && ShardRow.Decode(key, row) is { IsInline: true } shard
            && shard.Inline.Span.SequenceEqual(inline.Span))
        {
            await RecordAsync(scope, data, shard, position);
        }
    }

    // Older releases go by the entry's index alone. With several pieces, it still describes the other shards.
    private static StoredEntry Prove(StoredEntry entry, DataId data, InlineProof proof) => entry with
    {
        Proofs = entry.Proofs.With(entry.Value.IndexOf(data), proof),
        Value = entry.Value.Data.Count == 1 && entry.Value.ShardIndex != proof.Position
            ? EntryValue.Of(entry.ToRegisterEntry() with { ShardIndex = proof.Position })
            : entry.Value,
    };
}

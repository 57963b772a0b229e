using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;

namespace Cairn.Drives.Commit;

/// <summary>Replaces a lost or wrong inline shard with a repaired one.</summary>
internal sealed class RestoreInlineOperation(RegisterKey key, ShardId id, byte[] shard) : FaultOperation
{
    private DriveFault _outcome;

    public override int SizeBytes => 256 + shard.Length;

    public override async ValueTask EvaluateAsync(BatchScope scope)
    {
        byte[] rowKey = ShardRow.Key(id.Data);
        List<ShardReferrer> referrers = await FindReferrersAsync(scope);
        ShardRow? former = await scope.GetIntactAsync(IndexFamily.Shards, rowKey) is { } found ? ShardRow.Decode(rowKey, found) : null;

        // A retained shard has no entry, but a wrong one would contradict the others for as long as it stayed.
        if (referrers.Count == 0 && former is not { IsInline: true, Referrers.Count: 0 })
        {
            _outcome = DriveFault.NotFound;
            return;
        }

        // Other registers and versions may refer to a shard that is intact, but wrong.
        ShardRow row = new() { Referrers = [.. referrers.Union(former?.Referrers ?? [])], IsInline = true, Inline = shard };
        scope.Put(IndexFamily.Shards, rowKey, row.Encode(rowKey));
        await InlineProofOperation.RecordAsync(scope, id.Data, row, id.Label?.Position);
    }

    public override void Complete() => Fail(_outcome);

    // The shard's row may be unreadable, so the referrers are derived from the register's entries.
    private async ValueTask<List<ShardReferrer>> FindReferrersAsync(BatchScope scope)
    {
        List<ShardReferrer> referrers = [];
        RegisterEdit register = await RegisterEdit.OpenAsync(scope, key);
        AddReferrers(referrers, register.Entries);
        if (referrers.Count == 0)
        {
            List<(byte[] Key, byte[] Row)> rows = await scope.ListVersionsAsync(key, int.MaxValue);
            AddReferrers(referrers, rows.Select(row => VersionRow.Decode(row.Key, row.Row)));
        }

        return referrers;
    }

    private void AddReferrers(List<ShardReferrer> referrers, IEnumerable<StoredEntry> entries)
    {
        foreach (StoredEntry entry in entries)
        {
            ShardReferrer referrer = new(key, entry.Slot);
            if (entry.Value.Data.Contains(id.Data) && !referrers.Contains(referrer))
            {
                referrers.Add(referrer);
            }
        }
    }
}

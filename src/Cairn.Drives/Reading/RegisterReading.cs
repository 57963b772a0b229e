using System.Collections.Immutable;
using Cairn.Drives.Index;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Reading;

/// <summary>Reads one register from the index.</summary>
/// <remarks>
/// Concurrency: any thread may read while the committer writes. A head is read atomically, but a slot in Versions or an
/// inline shard needs a second read. Between the two reads, the entry may move into the head, or be superseded and
/// dropped with its shard. The head has then changed, and everything is read again.
/// </remarks>
internal static class RegisterReading
{
    /// <exception cref="DriveIoException">The device failed, or a row is corrupt.</exception>
    public static async ValueTask<RegisterView> ReadAsync(
        IDriveIndex index, HeadCache heads, DriveStanding standing, RegisterKey key, VersionId? slot, bool withInline)
    {
        // A range may end during the read, after healing has changed the head that was read.
        LossState loss = standing.Loss.Capture();
        byte[]? row = null;
        RegisterHead? head = heads.Find(key);
        if (head is null)
        {
            int stamp = heads.StampOf(key);
            row = await index.GetAsync(IndexFamily.Heads, key.Encoded);
            head = row is null ? null : RegisterHead.Decode(key.Encoded.Span, row);
            if (head is not null)
            {
                heads.Offer(key, head, stamp);
            }
        }

        while (true)
        {
            if (head is null)
            {
                bool votes = loss.Votes(loss.FindDoubt(key, head: null), isDamaged: false);
                return new RegisterView(standing.IsVoting && votes, Ballot.Zero, []) { Floor = standing.Forgotten };
            }

            StoredEntry? noncurrent = await ReadNoncurrentAsync(index, key, slot, head);
            (RegisterView view, bool isWhole) =
                await CompleteAsync(index, standing, head, noncurrent, slot, withInline ? key : null);
            if (loss.FindDoubt(key, head) is { } doubt)
            {
                bool isVoting = standing.IsVoting && loss.Votes(doubt, head.IsDamaged);
                view = view with { IsVoting = isVoting, Entries = loss.Show(doubt, view.Entries) };
            }

            if (isWhole && (slot is null || noncurrent is not null || head.VersionCount == 0))
            {
                return view;
            }

            byte[]? again = await index.GetAsync(IndexFamily.Heads, key.Encoded);
            if (row is not null && again is not null && again.AsSpan().SequenceEqual(row))
            {
                return view;
            }

            row = again;
            head = row is null ? null : RegisterHead.Decode(key.Encoded.Span, row);
        }
    }

    private static async ValueTask<StoredEntry?> ReadNoncurrentAsync(
        IDriveIndex index, RegisterKey key, VersionId? slot, RegisterHead head)
    {
        if (slot is not { } asked || head.VersionCount == 0)
        {
            return null;
        }

        Ballot birth = asked.IsNull ? head.NullBirth : asked.Birth;
        if (birth == Ballot.Zero)
        {
            return null;
        }

        byte[] rowKey = VersionRow.Key(key, birth);
        byte[]? row = await index.GetAsync(IndexFamily.Versions, rowKey);
        StoredEntry? entry = row is null ? null : VersionRow.Decode(rowKey, row);
        return entry?.Slot == asked ? entry : null;
    }

    // IsWhole is false if the requested inline shard should exist but was not found.
    private static async ValueTask<(RegisterView View, bool IsWhole)> CompleteAsync(
        IDriveIndex index,
        DriveStanding standing,
        RegisterHead head,
        StoredEntry? noncurrent,
        VersionId? slot,
        RegisterKey? inlineOf)
    {
        RegisterHead shown = noncurrent is null ? head : head with { Entries = [.. Merge(head.Entries, noncurrent)] };
        (bool isVoting, Ballot floor) = (standing.IsVoting && !head.IsDamaged, head.FloorOn(standing.Forgotten));
        StoredEntry? wanted = inlineOf is not null && FindWanted(shown.Entries, slot) is { HasInline: true } found ? found : null;
        ReadOnlyMemory<byte>? inline = wanted is null ? null : await TryReadInlineAsync(index, inlineOf!.Value, wanted);
        RegisterView view = new(isVoting, head.Promised, shown.ToRegisterEntries())
        {
            Floor = floor,
            Inline = inline.GetValueOrDefault(),
            HasInline = inline.HasValue,
        };
        return (view, wanted is null || inline.HasValue);
    }

    private static List<StoredEntry> Merge(ImmutableArray<StoredEntry> held, StoredEntry noncurrent)
    {
        List<StoredEntry> entries = [.. held];
        if (!entries.Exists(entry => entry.Slot == noncurrent.Slot))
        {
            entries.Add(noncurrent);
            entries.Sort(StoredEntry.CompareNewestFirst);
        }

        return entries;
    }

    private static StoredEntry? FindWanted(ImmutableArray<StoredEntry> entries, VersionId? slot)
    {
        foreach (StoredEntry entry in entries)
        {
            if (!entry.Value.IsRemoved && (slot is not { } asked || entry.Slot == asked))
            {
                return entry;
            }
        }

        return null;
    }

    // A bad shard does not fail the read of the register. The caller opens the shard next and gets the fault there.
    private static async ValueTask<ReadOnlyMemory<byte>?> TryReadInlineAsync(IDriveIndex index, RegisterKey register, StoredEntry entry)
    {
        byte[] key = ShardRow.Key(entry.Value.Data[0]);
        InlineProof proof = entry.Proofs.Find(0) ?? new InlineProof(entry.Value.ShardIndex, 0);
        try
        {
            byte[]? row = await index.GetAsync(IndexFamily.Shards, key);
            // A conditional expression would convert null to empty memory, which is a valid shard.
            if (row is not null
                && ShardRow.TryGetInline(key, row, out ReadOnlyMemory<byte> inline)
                && proof.Position == entry.Value.ShardIndex
                && (proof.Seal == 0
                    || proof.Seal == ShardRow.SealOf(row)
                    || proof.Seal == ShardRow.ComputeSeal(key, new ShardReferrer(register, entry.Slot), inline)))
            {
                return inline;
            }

            return null;
        }
        catch (DriveIoException e) when (e.Fault == DriveFault.Corrupt)
        {
            return null;
        }
    }
}

using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Reading;

/// <summary>Decides what a drive still knows of a register in a lost range, if no other drive can tell it.</summary>
/// <remarks>
/// Versions are judged by their birth, because settling and healing raise the ballot of an outdated value.
/// See: docs/design/lost-ranges.md.
/// </remarks>
internal static class DoubtReading
{
    /// <summary>Whether the current version, or the state of a slot, may have been lost.</summary>
    /// <param name="index">The index.</param>
    /// <param name="loss">The lost ranges.</param>
    /// <param name="key">The register.</param>
    /// <param name="slot">The slot, or null for the current version.</param>
    /// <param name="isChange">True if the caller depends on the version's latest tags and locks, and not only on its content.</param>
    /// <exception cref="Os.DriveIoException">The device failed, or a row is corrupt.</exception>
    public static async ValueTask<bool> IsUnknownAsync(
        IDriveIndex index, LossState loss, RegisterKey key, VersionId? slot, bool isChange)
    {
        // The repair confirms a version by its shards, which do not show that a later legal hold or retention is lost.
        if (isChange && slot is { IsNull: false } version && version.Birth < loss.FindBallot(key))
        {
            return true;
        }

        byte[]? row = await index.GetAsync(IndexFamily.Heads, key.Encoded);
        RegisterHead? found = row is null ? null : RegisterHead.Decode(key.Encoded.Span, row);
        if (loss.FindDoubt(key, found) is not { } repair)
        {
            return false;
        }

        RegisterHead head = found ?? RegisterHead.Empty;
        bool isHeadIntact = loss.FindBallot(key, onlyOfHeads: true) is null;
        if (slot is not { } asked)
        {
            return !HasNewCurrent(head, repair) && !(isHeadIntact && head.Current is not null);
        }

        StoredEntry? entry = head.Entries.FirstOrDefault(held => held.Slot == asked);
        if (entry is not null && isHeadIntact)
        {
            // Without its null version, the key would show an older version in the place of a lost one.
            return isChange && asked.IsNull;
        }

        if (asked.IsNull)
        {
            return (entry?.Birth ?? head.NullBirth) < repair;
        }

        // The content that a version ID names never changes, so any record of it is right for a read.
        return asked.Birth < repair
            && entry is null
            && await index.GetAsync(IndexFamily.Versions, VersionRow.Key(key, asked.Birth)) is null;
    }

    private static bool HasNewCurrent(RegisterHead head, Ballot repair)
    {
        StoredEntry[] latest = [.. head.Entries.GroupBy(entry => entry.Slot, (_, slot) => slot.MaxBy(entry => entry.Ballot)!)];
        if (latest.Any(entry => entry.Birth >= repair && !entry.Value.IsRemoved))
        {
            return true;
        }

        // The removal of the null version empties a key that has no other versions.
        return head.VersionCount == 0
            && latest.All(entry => entry.Value.IsRemoved)
            && latest.Any(entry => entry.Slot.IsNull && entry.Birth >= repair);
    }
}

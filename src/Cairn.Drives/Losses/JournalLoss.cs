using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Losses;

/// <summary>The line by which a drive remembers that its journal may lack missed writes.</summary>
/// <remarks>
/// Purpose: the loss outlasts the lost ranges of its repair, and there may be none. Older releases ignore the line.
/// Invariants: a repair that loses the line has lost part of the journal, so it writes the line again. Only the store
/// removes it, once the other drives hold all that this one does.
/// See: docs/design/lost-ranges.md.
/// </remarks>
public static class JournalLoss
{
    /// <summary>The ID that has the line.</summary>
    public static DriveId Mark { get; } = new(new Guid("ffffffff-ffff-ffff-ffff-fffffffffff3"));

    /// <summary>Writes the line if a repair has lost lines of the journal, or records of the log that may have held some.</summary>
    /// <returns>Whether the index had the line already.</returns>
    internal static async ValueTask<bool> RecordAsync(IDriveIndex index, bool isLost)
    {
        byte[] key = JournalRow.Key(Mark, RegisterKey.Of(RegisterSpace.Documents, default, "journal"u8), VersionId.Null);
        bool wasLost = await index.GetAsync(IndexFamily.Journal, key) is not null;
        if (isLost)
        {
            IndexBatch batch = new();
            batch.Put(IndexFamily.Journal, key, JournalRow.Encode(key, Ballot.Zero.Next));
            await index.WriteAsync(batch);
        }

        return wasLost;
    }
}

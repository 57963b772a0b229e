using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;

namespace Cairn.Objects.Recoding;

/// <summary>Finds out whether the drives still owe the change log the note of a value.</summary>
/// <remarks>
/// Purpose: a drive writes a note when it commits a value. The commit of a swap writes none, and drops the values
/// before it. A swap must therefore wait until the value that it replaces is committed on the drives that hold it. The
/// value's coordinator commits it within moments, and PendingWatch does so if that coordinator has died.
/// </remarks>
internal static class PendingNotes
{
    /// <summary>Returns true if a drive may hold the value without having noted it.</summary>
    public static async ValueTask<bool> ExistAsync(StoreEngine engine, RegisterKey key, RegisterValue value)
    {
        RegisterEntry entry = new()
        {
            Slot = value.Slot,
            Birth = value.Birth,
            Ballot = value.Ballot,
            Body = value.Body,
            Data = value.Data,
        };
        Proposal chosen = Proposal.Again(key, entry, dataShards: 0, value.Ballot);
        if (await engine.Commits.FindNoteAsync(chosen) == ChangeKind.None)
        {
            return false;
        }

        Task<DriveResult<RegisterView>>[] reads =
        [
            .. engine.PartitionOf(key).Drives
                .SelectMany(replica => replica.Members)
                .Select(drive => drive.ReadAsync(key, value.Slot, withInline: false).AsTask()),
        ];
        bool isPending = false;
        foreach (Task<DriveResult<RegisterView>> read in reads)
        {
            DriveResult<RegisterView> view = await read;
            isPending |= !view.IsOk || view.Value.Entries.Any(held => !held.IsCommitted && chosen.IsSameValue(held));
        }

        return isPending;
    }
}

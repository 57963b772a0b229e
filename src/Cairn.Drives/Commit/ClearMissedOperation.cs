using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;

namespace Cairn.Drives.Commit;

/// <summary>Removes lines from the journal, except where a newer write has been missed since.</summary>
/// <remarks>Removing this drive's line about itself declares the register healthy, so that it votes again.</remarks>
internal sealed class ClearMissedOperation(IReadOnlyList<MissedWrite> repaired) : FaultOperation
{
    public override async ValueTask EvaluateAsync(BatchScope scope)
    {
        foreach (MissedWrite line in repaired)
        {
            if (line.Drive == scope.Standing.Id && scope.Standing.Loss.FindBallot(line.Key) is not null)
            {
                // Ordinary healing does not remove outdated entries, so it cannot confirm a register in a lost range.
                continue;
            }

            byte[] key = JournalRow.Key(line.Drive, line.Key, line.Slot);
            byte[]? row = await scope.GetIntactAsync(IndexFamily.Journal, key);
            if (row is not null && JournalRow.DecodeBallot(key, row) > line.Ballot)
            {
                continue;
            }

            scope.Delete(IndexFamily.Journal, key);
            if (line.Drive == scope.Standing.Id && line.Slot.IsNull)
            {
                await EndDamageAsync(scope, line.Key);
            }
        }
    }

    private static async ValueTask EndDamageAsync(BatchScope scope, RegisterKey key)
    {
        RegisterEdit register = await RegisterEdit.OpenAsync(scope, key);
        if (register.IsDamaged)
        {
            register.IsDamaged = false;
            await register.SaveAsync();
        }
    }
}

using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Commit;

/// <summary>Purges a committed tombstone that every drive of the register holds.</summary>
internal sealed class ForgetOperation(RegisterKey key, VersionId slot, Ballot ballot) : FaultOperation
{
    public override Urgency Urgency => Urgency.Later;

    public override async ValueTask EvaluateAsync(BatchScope scope)
    {
        RegisterEdit register = await RegisterEdit.OpenAsync(scope, key);
        await register.PullSlotAsync(slot);
        StoredEntry? tombstone = register.Entries.FirstOrDefault(entry =>
            entry.Slot == slot && entry.Ballot == ballot && entry.IsCommitted && entry.Value.IsRemoved);

        // In a lost range, only a row shows that a key was deleted and not lost.
        if (tombstone is null || register.Doubt is not null)
        {
            return;
        }

        await register.RemoveAsync(tombstone);
        scope.Standing.RaiseForgotten(tombstone.AloneSince ?? ballot);
        if (register.IsBare && !register.IsDamaged && scope.Standing.Loss.FindBallot(key) is null)
        {
            register.Forget();
            return;
        }

        await register.SaveAsync();
    }
}

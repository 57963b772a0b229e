using Cairn.Drives.Commit;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;

namespace Cairn.Drives.Retention;

/// <summary>Drops one entry of an outdated drive, because the store has deleted, replaced or moved its value.</summary>
internal sealed class PruneOperation(RegisterKey key, RegisterEntry outdated, bool keepsShards) : FaultOperation
{
    public override async ValueTask EvaluateAsync(BatchScope scope)
    {
        RegisterEdit register = await RegisterEdit.OpenAsync(scope, key);
        await register.PullSlotAsync(outdated.Slot);
        StoredEntry? entry =
            register.Entries.FirstOrDefault(held => held.Slot == outdated.Slot && held.Ballot == outdated.Ballot);
        if (entry is null)
        {
            return;
        }

        await register.RemoveAsync(entry, keepsShards);
        if (register.IsBare && !register.IsDamaged)
        {
            // The promise does not raise the floor, because the drive is rebuilt like one that has lost its promises.
            await register.EvictAsync();
            return;
        }

        await register.SaveAsync();
    }
}

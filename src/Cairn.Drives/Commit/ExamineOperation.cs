using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Commit;

/// <summary>
/// Checks a register, and one version if a birth is given. Unreadable rows are recorded in the journal as damage.
/// </summary>
internal sealed class ExamineOperation(RegisterKey key, Ballot? birth) : FaultOperation
{
    /// <summary>True if part of the register is lost. It is valid once the operation has completed.</summary>
    public bool WasDamaged { get; private set; }

    public override async ValueTask EvaluateAsync(BatchScope scope)
    {
        scope.ForgetCached(key);
        RegisterEdit register = await RegisterEdit.OpenAsync(scope, key);
        bool wasDamagedBefore = register.IsDamaged;
        if (birth is { } version)
        {
            await register.PullSlotAsync(register.SlotBornAt(version));
            if (register.IsDamaged && !wasDamagedBefore)
            {
                await register.SaveAsync();
            }
        }

        WasDamaged = register.IsDamaged;
    }
}

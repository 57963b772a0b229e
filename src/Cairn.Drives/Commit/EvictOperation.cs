using Cairn.Drives.Registers;

namespace Cairn.Drives.Commit;

/// <summary>Drops a register that the layout has moved to another drive.</summary>
/// <remarks>
/// The promise is dropped without raising the floor. If the register ever moves back, this drive starts as a new holder
/// whose response does not count on its own. The journal keeps its lines about other drives.
/// </remarks>
internal sealed class EvictOperation(RegisterKey key) : FaultOperation
{
    public override async ValueTask EvaluateAsync(BatchScope scope)
    {
        RegisterEdit register = await RegisterEdit.OpenAsync(scope, key);
        if (!register.IsNew)
        {
            await register.EvictAsync();
        }
    }
}

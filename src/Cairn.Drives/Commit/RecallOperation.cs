using Cairn.Drives.Records;
using Cairn.Drives.Registers;

namespace Cairn.Drives.Commit;

/// <summary>
/// Rewrites a register that has a pending value without changing it, so that PendingSlots tracks the value.
/// </summary>
internal sealed class RecallOperation(RegisterKey key) : FaultOperation
{
    public override RegisterKey? Register => key;

    public override async ValueTask EvaluateAsync(BatchScope scope)
    {
        // The value was found in a snapshot of the index, and may have been committed since.
        RegisterHead? head = await scope.ReadHeadAsync(key);
        if (head is { HasPending: true })
        {
            scope.PutHead(key, head);
        }
    }
}

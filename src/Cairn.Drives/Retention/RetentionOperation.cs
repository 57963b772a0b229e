using Cairn.Drives.Commit;

namespace Cairn.Drives.Retention;

/// <summary>A change to outdated entries or retained shards. It works on a full drive too.</summary>
internal sealed class RetentionOperation(Func<BatchScope, ValueTask> change) : FaultOperation
{
    public override ValueTask EvaluateAsync(BatchScope scope) => change(scope);
}

using Cairn.Drives.Index;
using Cairn.Drives.Records;

namespace Cairn.Drives.Commit;

/// <summary>Records that the index tracks every pending head, so that no later opening has to scan for them.</summary>
internal sealed class EndRecallOperation : FaultOperation
{
    public override bool IsCounted => false;

    public override ValueTask EvaluateAsync(BatchScope scope)
    {
        scope.Put(IndexFamily.System, RecoveryKeys.Recalled, SystemRow.EncodeMark(RecoveryKeys.Recalled));
        return ValueTask.CompletedTask;
    }
}

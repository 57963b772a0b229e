using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;

namespace Cairn.Drives.Commit;

/// <summary>Stores the checkpoint of a rebuild, unless its recovery has ended or another one has begun.</summary>
internal sealed class SaveRebuildOperation(RebuildCheckpoint checkpoint) : FaultOperation
{
    public override bool NeedsRoom => true;

    public override bool IsCounted => false;

    public override ValueTask EvaluateAsync(BatchScope scope)
    {
        if (scope.Standing.Rebuild is { } stored && stored.Recovery == checkpoint.Recovery && stored != checkpoint)
        {
            scope.Standing.Rebuild = checkpoint;
            scope.Put(IndexFamily.System, RecoveryKeys.Rebuild, RebuildRow.Encode(checkpoint));
        }

        return ValueTask.CompletedTask;
    }
}

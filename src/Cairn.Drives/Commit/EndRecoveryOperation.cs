using Cairn.Drives.Index;
using Cairn.Drives.Records;

namespace Cairn.Drives.Commit;

/// <summary>Ends recovery, so that the drive counts toward quorums.</summary>
internal sealed class EndRecoveryOperation(DriveStanding standing) : FaultOperation
{
    public override ValueTask EvaluateAsync(BatchScope scope)
    {
        if (!standing.IsVoting)
        {
            scope.Delete(IndexFamily.System, RecoveryKeys.Rebuild);
            scope.Put(
                IndexFamily.System,
                SystemRow.IdentityKey,
                SystemRow.EncodeIdentity(standing.Id, isRecovering: false));
        }

        return ValueTask.CompletedTask;
    }

    public override void Complete()
    {
        standing.EndRecovery();
        base.Complete();
    }
}

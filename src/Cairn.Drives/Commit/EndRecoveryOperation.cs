using Cairn.Drives.Records;

namespace Cairn.Drives.Commit;

/// <summary>Ends recovery, so that the drive counts toward quorums.</summary>
/// <remarks>The drive may vote before this is durable, because it already holds every value. A crash only repeats the rebuild.</remarks>
internal sealed class EndRecoveryOperation : FaultOperation
{
    public override ValueTask EvaluateAsync(BatchScope scope)
    {
        scope.TryApply(DriveEvent.Rebuilt);
        return ValueTask.CompletedTask;
    }
}

using Cairn.Drives.Marks;

namespace Cairn.Drives.Commit;

/// <summary>Changes the marks of a drive, and responds with the drive's own mark once that is durable.</summary>
internal sealed class MarkOperation(Func<BatchScope, DriveMark> change) : ReplyOperation<DriveMark>
{
    public override ValueTask EvaluateAsync(BatchScope scope)
    {
        Decide(change(scope));
        return ValueTask.CompletedTask;
    }
}

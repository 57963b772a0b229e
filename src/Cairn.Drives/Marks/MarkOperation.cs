using Cairn.Drives.Commit;

namespace Cairn.Drives.Marks;

/// <summary>Changes the marks of a drive, and responds with the drive's own mark once that is durable.</summary>
internal sealed class MarkOperation(Func<BatchScope, DriveMark> change, Urgency urgency) : ReplyOperation<DriveMark>
{
    public override bool IsCounted => false;

    public override Urgency Urgency => urgency;

    public override ValueTask EvaluateAsync(BatchScope scope)
    {
        Decide(change(scope));
        return ValueTask.CompletedTask;
    }
}

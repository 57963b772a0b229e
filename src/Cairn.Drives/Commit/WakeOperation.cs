namespace Cairn.Drives.Commit;

/// <summary>Changes nothing, but is urgent, and so ends the wait of a delayed batch.</summary>
internal sealed class WakeOperation : FaultOperation
{
    public override int SizeBytes => 0;

    public override bool IsCounted => false;

    public override ValueTask EvaluateAsync(BatchScope scope) => ValueTask.CompletedTask;
}

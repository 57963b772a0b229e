namespace Cairn.Drives.Commit;

/// <summary>An operation whose response says only whether it succeeded.</summary>
internal abstract class FaultOperation : AnsweredOperation<DriveFault>
{
    public override void Complete() => Answer(DriveFault.None);

    public override void Fail(DriveFault fault) => Answer(fault);
}

using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;

namespace Cairn.Drives.Commit;

/// <summary>Closes a bucket to accepts, or reopens it, unless a later gate request has already been applied.</summary>
internal sealed class BucketGateOperation(BucketGate gate) : FaultOperation
{
    private DriveFault _outcome;

    public override ValueTask EvaluateAsync(BatchScope scope)
    {
        BucketGate known = scope.Standing.GateOf(gate.Bucket);
        if (gate.IsBefore(known))
        {
            _outcome = DriveFault.Superseded;
        }
        else if (gate != known)
        {
            byte[] key = SystemRow.GateKey(gate.Bucket);
            scope.Standing.SetGate(gate);
            scope.Put(IndexFamily.System, key, SystemRow.EncodeGate(key, gate));
        }

        return ValueTask.CompletedTask;
    }

    public override void Complete() => Fail(_outcome);
}

using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Testing.Simulation.Stores.Mutations;

/// <summary>Notes no change that is older than the youngest in the change log, as if the log were read by time.</summary>
internal sealed class TimedNotesDrive(IDrive inner) : PassingDrive(inner)
{
    private Ballot _youngest;

    public override ValueTask<DriveFault> CommitAsync(CommitRequest request, CancellationToken cancellationToken) =>
        Inner.CommitAsync(request.Ballot > _youngest ? request : request with { Noted = ChangeKind.None }, cancellationToken);

    public override ValueTask<DriveFault> ClearNotesAsync(IReadOnlyList<Ballot> changes, CancellationToken cancellationToken)
    {
        _youngest = changes.Append(_youngest).Max();
        return Inner.ClearNotesAsync(changes, cancellationToken);
    }
}

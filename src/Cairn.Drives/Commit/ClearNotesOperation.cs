using Cairn.Primitives.Ids;

namespace Cairn.Drives.Commit;

/// <summary>Drops the notes of changes that the change log already contains.</summary>
internal sealed class ClearNotesOperation(IReadOnlyList<Ballot> changes) : FaultOperation
{
    public override ValueTask EvaluateAsync(BatchScope scope)
    {
        foreach (Ballot change in changes)
        {
            scope.ClearNote(change);
        }

        return ValueTask.CompletedTask;
    }
}

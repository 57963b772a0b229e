using Cairn.Primitives.Ids;

namespace Cairn.Drives.Commit;

/// <summary>Drops the notes of changes that the change log already contains.</summary>
internal sealed class ClearNotesOperation(IReadOnlyList<Ballot> changes) : FaultOperation
{
    // With this many notes, the change log may have a backlog, and its next pass waits for this response.
    private const int ManyNotes = 256;

    public override Urgency Urgency => changes.Count < ManyNotes ? Urgency.Later : Urgency.Now;

    public override ValueTask EvaluateAsync(BatchScope scope)
    {
        foreach (Ballot change in changes)
        {
            scope.ClearNote(change);
        }

        return ValueTask.CompletedTask;
    }
}

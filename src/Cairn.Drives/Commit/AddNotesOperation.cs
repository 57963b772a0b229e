using Cairn.Drives.Registers;

namespace Cairn.Drives.Commit;

/// <summary>Stores change log notes that were copied from other drives.</summary>
internal sealed class AddNotesOperation(IReadOnlyList<ChangeNote> notes) : FaultOperation
{
    public override ValueTask EvaluateAsync(BatchScope scope)
    {
        foreach (ChangeNote note in notes)
        {
            scope.AddNote(note);
        }

        return ValueTask.CompletedTask;
    }
}

using Cairn.Client.Admin;
using Cairn.Client.S3;

namespace Cairn.Migration.Import;

/// <summary>Reports each item that is imported, or why it is not. One refusal does not stop the other items.</summary>
/// <param name="write">Receives the outcome, the item's name and an explanation. The name or the explanation may be empty.</param>
public sealed class ImportReport(Action<ImportOutcome, string, string> write)
{
    public int Imported { get; private set; }

    public int Refused { get; private set; }

    /// <summary>Imports one item.</summary>
    /// <param name="name">A name for people, such as "user alice".</param>
    /// <param name="act">Creates the item. A response that it already exists counts as success.</param>
    /// <param name="isPresent">Called first. An existing item is not changed.</param>
    /// <param name="notes">Sentences to report if the item is imported.</param>
    /// <returns>Whether the item exists afterward.</returns>
    public async Task<bool> TryAsync(string name, Func<Task> act, Func<Task<bool>>? isPresent = null, IReadOnlyList<string>? notes = null)
    {
        try
        {
            if (isPresent is not null && await isPresent())
            {
                write(ImportOutcome.Present, name, "");
                return true;
            }

            await act();
            Add(ImportOutcome.Imported, name, "");
            foreach (string note in notes ?? [])
            {
                write(ImportOutcome.Note, name, note);
            }

            return true;
        }
        catch (Exception failure) when (IsConflict(failure))
        {
            write(ImportOutcome.Present, name, "");
            return true;
        }
        catch (Exception failure) when (failure is AdminException or S3Exception or FormatException)
        {
            Refuse(name, failure.Message);
            return false;
        }
    }

    public void Note(string sentence) => write(ImportOutcome.Note, "", sentence);

    public void Refuse(string name, string reason) => Add(ImportOutcome.Refused, name, reason);

    internal void Add(ImportOutcome outcome, string name, string text)
    {
        Imported += outcome == ImportOutcome.Imported ? 1 : 0;
        Refused += outcome == ImportOutcome.Refused ? 1 : 0;
        write(outcome, name, text);
    }

    private static bool IsConflict(Exception failure) =>
        failure is AdminException { Code: "UserExists" or "GroupExists" } or S3Exception { Code: "BucketAlreadyOwnedByYou" };
}

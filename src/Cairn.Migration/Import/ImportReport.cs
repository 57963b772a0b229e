using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Migration.History;

namespace Cairn.Migration.Import;

/// <summary>Reports each item that is imported, or why it is not. One refusal does not stop the other items.</summary>
/// <param name="write">Receives the outcome, the item's name and an explanation. The name or the explanation may be empty.</param>
public sealed class ImportReport(Action<ImportOutcome, string, string> write)
{
    private MigrationHistory? _history;
    private bool _hasNotedMissingHistory;

    /// <summary>
    /// Whether an item is imported again although someone removed it from Cairn after an earlier run.
    /// </summary>
    public bool AllowsRunAfterSwitch { get; init; }

    /// <summary>Whether the outcomes are only reported.</summary>
    internal bool IsDryRun { get; init; }

    /// <summary>
    /// A clause that names the first change in Cairn that the run has noticed, or null if there is none.
    /// </summary>
    internal string? ChangeInTarget { get; set; }

    public int Imported { get; private set; }

    public int Refused { get; private set; }

    /// <summary>
    /// Reads the history that covers the following items: a bucket's, or that of the identities. The caller saves it.
    /// </summary>
    internal async Task<MigrationHistory> OpenHistoryAsync(
        AdminClient admin, string? bucket, CancellationToken cancellationToken)
    {
        _history = await MigrationHistory.ReadAsync(admin, bucket, cancellationToken);
        if (!_history.IsAvailable && !_hasNotedMissingHistory)
        {
            _hasNotedMissingHistory = true;
            Note(MigrationHistory.Unavailable);
        }

        return _history;
    }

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
            bool exists = isPresent is not null && await isPresent();
            Observe(name, exists);
            if (exists)
            {
                write(ImportOutcome.Present, name, "");
                return true;
            }

            if (_history?.Contains(name) == true && !AllowsRunAfterSwitch)
            {
                RefuseUndone(name);
                return false;
            }

            if (!IsDryRun)
            {
                await act();
            }

            _history?.Add(name);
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

    public void Note(string name, string sentence) => write(ImportOutcome.Note, name, sentence);

    public void Refuse(string name, string reason) => Add(ImportOutcome.Refused, name, reason);

    internal void RefuseUndone(string name) =>
        Refuse(
            name,
            "An earlier run imported this, and it was later undone in Cairn. To import it again, pass --after-switch.");

    internal void Add(ImportOutcome outcome, string name, string text)
    {
        Imported += outcome == ImportOutcome.Imported ? 1 : 0;
        Refused += outcome == ImportOutcome.Refused ? 1 : 0;
        write(outcome, name, text);
    }

    /// <summary>Records that the target has an item, or notices that it has lost one.</summary>
    internal void Observe(string name, bool isPresent)
    {
        if (isPresent)
        {
            _history?.Add(name);
        }
        else if (_history?.Contains(name) == true)
        {
            ChangeInTarget ??= $"the entry '{name}' was removed";
        }
    }

    private static bool IsConflict(Exception failure) =>
        failure is AdminException { Code: "UserExists" or "GroupExists" } or S3Exception { Code: "BucketAlreadyOwnedByYou" };
}

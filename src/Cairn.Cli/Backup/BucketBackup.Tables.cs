using Cairn.Backup.Format;
using Cairn.Backup.Runs;
using Cairn.Cli.Backup.Buckets;
using Cairn.Client.Copying;
using Cairn.Primitives.Codecs;
using Cairn.Tables;
using Cairn.Tables.Backups;
using Cairn.Tables.Storage;

namespace Cairn.Cli.Backup;

/// <summary>Saves a tables bucket in the order that <see cref="ConsistentCopy"/> directs.</summary>
/// <remarks>
/// Invariant: without versioning, all changes of a run carry the run's time. A restore to any time then gets the state of one
/// finished run, and never a root whose files were replaced before a run could see them.
/// </remarks>
internal sealed partial class BucketBackup
{
    /// <summary>A table is useless without its root, which each commit replaces, so a run tries much longer than for other keys.</summary>
    private const int MostTableKeyAttempts = 32;

    private const string TornTable =
        "The table changed too quickly to be saved in a consistent state. Restore another run with --at.";

    private bool _holdsTables;
    private bool _datesByRun;

    private async Task<bool> HoldsTablesAsync(CancellationToken cancellationToken) =>
        await bucket.ListAsync(StoreKeys.Roots, isFewWanted: true, cancellationToken)
            .AnyAsync(version => ConsistentCopy.IsRoot(version.Key), cancellationToken);

    private async Task<RunDraft> SaveTablesAsync(string? follower, CancellationToken cancellationToken)
    {
        HashSet<string>? changed = follower is null ? null : await TryListChangedKeysAsync(follower, cancellationToken);
        RunDraft draft = NewDraft();
        string? position = "";
        bool isRepeated = false;
        string[] torn = await new ConsistentCopy(bucket.ListCurrentKeysAsync, ReadTableFileAsync, SaveRangeAsync)
            .RunAsync((id, problem) => progress.Fail($"table {id}", problem), cancellationToken);
        foreach (string key in torn.Select(id => StoreKeys.Roots + id).Order(StringComparer.Ordinal))
        {
            await MoveToAsync(new KeyRange(key, key + '\0'));
            KeyHistory? history = await new Catalogue(archive, _run.Layers).FindAsync(key, cancellationToken);
            await draft.AddAsync(WithdrawRoot(history ?? new KeyHistory(key, [])), cancellationToken);
        }

        return draft;

        async Task SaveRangeAsync(string first, string? end)
        {
            KeyRange range = new(first, end);
            await MoveToAsync(range);
            draft = await SaveAsync(draft, PairAsync(range, cancellationToken), changes: null, MayBeAmended, cancellationToken);
        }

        bool MayBeAmended(string key) => !isRepeated && changed?.Contains(key) != false;

        // A layer takes its keys in order, and only a committed layer can be read.
        async Task MoveToAsync(KeyRange range)
        {
            if (position is null || Utf8Order.Compare(range.First, position) < 0)
            {
                _run = await draft.CommitAsync(Checkpoint(), cancellationToken);
                draft = NewDraft();
                isRepeated = true;
            }

            position = range.End;
        }
    }

    /// <summary>Returns the keys whose tags or locks may have changed since the last run, or null if that is not known.</summary>
    private async Task<HashSet<string>?> TryListChangedKeysAsync(string follower, CancellationToken cancellationToken)
    {
        HashSet<string> keys = [.. _run.Unread];
        long position = _run.Position;
        while (keys.Count < MostChanges && await bucket.TryReadChangesAsync(follower, position, cancellationToken) is { } page)
        {
            keys.UnionWith(page.Changes.Where(change => change.Kind == "put").Select(change => change.Key));
            if (page.IsEnd)
            {
                return keys;
            }

            position = page.Position;
        }

        return null;
    }

    private async Task<byte[]?> ReadTableFileAsync(string key, CancellationToken cancellationToken)
    {
        try
        {
            return await bucket.FindContentAsync(key, cancellationToken);
        }
        catch (RefusedException refused)
        {
            throw new TableException(TableError.Unavailable, $"{key} cannot be read: {refused.Message}", refused);
        }
    }

    /// <summary>Moves what a killed run has saved to the time of this run, which completes it.</summary>
    private SavedVersion AdoptUnfinished(SavedVersion version) => version with
    {
        From = version.From <= _run.Time ? version.From : start,
        Until = version.Until is null || version.Until <= _run.Time ? version.Until : start,
    };

    /// <summary>Replaces the saved root by a problem, so that a restore names the table instead of writing a broken one.</summary>
    private KeyHistory WithdrawRoot(KeyHistory history)
    {
        SavedVersion problem = new("null", start, false, 0, "", start, [], []) { Problem = TornTable };
        SavedVersion[] versions = [.. history.Versions];
        if (Array.FindLastIndex(versions, version => version.Until is null) is >= 0 and int current)
        {
            problem = versions[current] with { ETag = "", Blocks = [], From = start, Problem = TornTable };
            versions[current] = versions[current] with { Until = start };
        }

        return history with { Versions = [.. versions, problem] };
    }
}

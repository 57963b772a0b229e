using System.Numerics;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Log;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Flushing;

/// <summary>Tells statements that rows with committed SERIAL numbers are still on their way to the log.</summary>
/// <remarks>
/// Purpose: no check finds such a row, and it would replace a row that a statement has inserted with its number.
/// Steps of a writer: (1) put a ticket; (2) commit the counter; (3) put the rows; (4) delete the ticket, unless the
/// outcome of (3) is unknown.
/// Steps of a statement: (5) read the counter; (6) wait for the tickets that exist; (7) if some expire instead, void
/// the rows that are on their way, and then delete those tickets; (8) flush; (9) compare the keys.
/// Concurrency: if (5) includes a number, then (6) finds its ticket, (8) finds its row, or the row is void. Clocks
/// only decide how long (6) waits.
/// </remarks>
internal static class PendingNumbers
{
    private const int MaxAttempts = 10;

    public static TicketQueue OpenQueue(TableEnvironment parts, string tableId) => new(parts, QueueOf(tableId));

    /// <summary>Deletes the expired tickets of all queues, except those that only (7) may delete.</summary>
    public static async Task SweepTicketsAsync(TableEnvironment parts, CancellationToken cancellationToken)
    {
        // The tickets come first, so that the second listing has every table that one of them belongs to.
        List<string> expired = await TicketQueue.ListExpiredAsync(parts, cancellationToken);
        if (expired.Count > 0)
        {
            HashSet<string> needed = [.. (await parts.Store.ListAllAsync(StoreKeys.Roots, cancellationToken))
                .Select(root => StoreKeys.Turns + QueueOf(root.Key[StoreKeys.Roots.Length..]))];
            await parts.Store.DeleteAllAsync(
                expired.Where(key => !needed.Contains(key[..key.LastIndexOf('/')])), cancellationToken);
        }
    }

    /// <summary>Waits if the files have a number that the table's counter covers.</summary>
    /// <param name="core">The tables as all sessions see them.</param>
    /// <param name="table">The state for which the files were written.</param>
    /// <param name="files">The files of the statement.</param>
    /// <param name="flushAsync">Flushes the whole log of the table.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>Whether the caller must flush before it commits.</returns>
    public static async Task<bool> TryAwaitAsync(
        TableCore core, TableState table, IReadOnlyList<DataFile> files, Func<Task> flushAsync,
        CancellationToken cancellationToken)
    {
        if (!table.Metadata.Columns.Any(column => column.Rules.LastSerial is { } last && files.Any(file =>
            file.LowerBounds.TryGetValue(column.Id, out byte[]? least) && new BigInteger(least) <= last)))
        {
            return false;
        }

        await using TicketQueue queue = OpenQueue(core.Parts, table.Id);
        List<string> expired = await queue.DrainAsync(cancellationToken); // (6)

        // A writer of an earlier release would acknowledge rows that are void.
        if (expired.Count > 0 && await core.Parts.AllowFencesAsync("voiding a write", cancellationToken) is null)
        {
            await VoidAsync(core, table, flushAsync, cancellationToken); // (7)
            await core.Roots.TidyAsync(expired, cancellationToken);
        }

        return true;
    }

    private static string QueueOf(string tableId) => $"numbers/{tableId}";

    /// <summary>Makes readers ignore every log object whose writer has seen an earlier state, and is not flushed.</summary>
    private static async Task VoidAsync(
        TableCore core, TableState table, Func<Task> flushAsync, CancellationToken cancellationToken)
    {
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            await LogFence.RaiseAsync(core.Roots, table.Id, cancellationToken);
            await flushAsync();
            if (await core.Roots.CommitAsync(table.Id, TryCloseAsync, cancellationToken) is not null)
            {
                return;
            }

            await core.Parts.BackOffAsync(attempt, cancellationToken);
        }

        throw new TableException(
            TableError.Busy, $"Other writers keep changing the table {table.Name}. Nothing was changed; try again.");

        async Task<MetadataEdit?> TryCloseAsync(TableState newest)
        {
            if (!newest.Outline.IsFenced
                || await core.Log.FindAsync(table.Id, cancellationToken) is not { Unfolded.Count: 0 } view)
            {
                return null;
            }

            // An object of an earlier release has no version, so it would count again once its lane is forgotten.
            await core.Log.RemoveAsync(view.State, view.Folded, cancellationToken);
            return view.Folded.Any() ? null : Close(LogFence.Remove(core.Roots.Edit(newest)), newest);
        }
    }

    /// <summary>
    /// The horizon covers the lanes of producers, and those of nodes once the table has forgotten them. The lanes of
    /// sources skip the numbers that can be in flight instead.
    /// </summary>
    private static MetadataEdit Close(MetadataEdit edit, TableState table)
    {
        Dictionary<string, long> folded = table.Folded.Where(lane => !LogEntry.IsOfNode(lane.Key)).ToDictionary(
            lane => lane.Key, lane => LogEntry.IsOfSource(lane.Key) ? lane.Value + TableOffsets.MaxLead : lane.Value);
        edit.SetProperty(TableProperties.Folded, JsonText.EncodeText(folded));
        return LogLeftovers.RaiseHorizon(edit, table, [table.Root.Version + 1]);
    }
}

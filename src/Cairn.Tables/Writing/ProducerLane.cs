using System.Text.RegularExpressions;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Flushing;
using Cairn.Tables.Log;
using Cairn.Tables.Rows;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Writing;

/// <summary>Writes the numbered batches of a producer. The store decides between repeats, so any node may get any of them.</summary>
internal static partial class ProducerLane
{
    private const long MaxSequence = 999_999_999_999;

    /// <returns>The table just before the write, and whether the batch had been written before.</returns>
    public static async Task<(TableOutline? State, bool IsRepeat)> AppendAsync(
        TableCore core, string tableId, ProducerBatch producer, RowBatch batch, CancellationToken cancellationToken)
    {
        (LogEntry entry, bool follows, TableOutline? state) = await LocateAsync(core, EntryOf(tableId, producer), cancellationToken);
        state = await core.Names.ReadIfNamedAsync(batch.TableName, tableId, Task.FromResult(state), cancellationToken);
        long folded = state?.Folded.GetValueOrDefault(entry.Lane) ?? 0;
        if (!batch.Fits(state) || entry.Number <= folded)
        {
            return (state, true);
        }

        if (!follows && entry.Number != folded + 1)
        {
            throw new TableException(TableError.Conflict, $"The producer {producer.Producer} has no batch {entry.Number - 1} in this "
                + "table. Send batches in order, also those that a restore has removed, or start at 1 with a new producer name.");
        }

        if (entry.Number == 1 && !state.Folded.ContainsKey(entry.Lane))
        {
            await ProducerLimit.AdmitAsync(core, state, cancellationToken);
        }

        long written = await core.Log.ReadNextTimeAsync(tableId, batch, core.Time.GetUtcNow(), cancellationToken);
        LogObject item = LogObject.Encode(entry.Key, [batch], written, state);
        string? etag = await PutAsync();
        if (etag is null && state.Horizon > 0)
        {
            // The object in the way may be left from an earlier producer with this name. A flush may just have removed it.
            await core.Log.Leftovers.RemoveAsync(state, [entry], cancellationToken);
            etag = await IsWrittenAsync(core, tableId, producer, cancellationToken) ? null : await PutAsync();
        }

        await LogFence.PassAsync(core.Roots, state, cancellationToken);
        return (state, etag is null);

        Task<string?> PutAsync() => core.Parts.PutPatientlyAsync(entry.Key, item.Content, PutCondition.Absent, cancellationToken);
    }

    /// <summary>Returns whether the table already has the batch.</summary>
    public static async Task<bool> IsWrittenAsync(
        TableCore core, string tableId, ProducerBatch producer, CancellationToken cancellationToken)
    {
        (LogEntry entry, _, TableOutline? table) = await LocateAsync(core, EntryOf(tableId, producer), cancellationToken);
        bool isInLog = table is not null
            && await core.Store.ReadAsync(entry.Key, cancellationToken) is { } stored
            && !LogLeftovers.IsLeftover(table, LogObject.Decode(entry.Key, stored.Content));
        return isInLog || entry.Number
            <= (await core.Roots.ReadOutlineAsync(tableId, cancellationToken))?.Folded.GetValueOrDefault(entry.Lane);
    }

    /// <summary>Finds the lane of a batch, and checks whether the log has the batch before it.</summary>
    private static async Task<(LogEntry Entry, bool Follows, TableOutline? State)> LocateAsync(
        TableCore core, LogEntry batch, CancellationToken cancellationToken)
    {
        for (LogEntry entry = batch; ;)
        {
            // As for a query, the log comes before the root.
            bool follows = entry.Number == 1
                || await core.Store.CopyToAsync((entry with { Number = entry.Number - 1 }).Key, 0, 1, Stream.Null, cancellationToken);
            TableOutline? state = await core.Roots.ReadOutlineAsync(batch.TableId, cancellationToken);
            LogEntry routed = state is null ? entry : ReplayLanes.Route(batch, state.Folded);
            if (routed == entry)
            {
                return (entry, follows, state);
            }

            entry = routed;
        }
    }

    private static LogEntry EntryOf(string tableId, ProducerBatch producer)
    {
        if (!ValidName().IsMatch(producer.Producer) || producer.Sequence is < 1 or > MaxSequence)
        {
            throw TableException.Invalid("A producer name must be 1 to 64 letters, digits, - or _, and the producer's "
                + "sequence numbers must start at 1.");
        }

        return new(tableId, LogEntry.ProducerPrefix + producer.Producer, producer.Sequence);
    }

    [GeneratedRegex(@"^[A-Za-z0-9_-]{1,64}\z")]
    private static partial Regex ValidName();
}

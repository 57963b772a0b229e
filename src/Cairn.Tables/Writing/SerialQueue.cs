using System.Collections.Immutable;
using Cairn.Primitives.Scheduling;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Core.Drafts;
using Cairn.Tables.Core.Turns;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Rows;

namespace Cairn.Tables.Writing;

/// <summary>Numbers one table's rows before they enter the log. Requests that arrive together share a commit.</summary>
/// <remarks>
/// Invariant: the committed counter covers every value in the log. A node keeps no numbers in stock, because another
/// writer could use one of them explicitly, and the generated row would then replace that writer's row.
/// Failure: the numbers stay unused, and the next request in line tries again for the others.
/// </remarks>
internal sealed class SerialQueue(TableCore core)
{
    private readonly AsyncLock _leader = new();
    private ImmutableList<Action<SerialNumbers>> _waiting = [];

    /// <param name="table">The table.</param>
    /// <param name="fill">Numbers the rows. It may be called again, and only its last call is valid.</param>
    /// <returns>False if the table has lost its name.</returns>
    public async Task<bool> TryNumberAsync(TableOutline table, Action<SerialNumbers> fill)
    {
        ImmutableInterlocked.Update(ref _waiting, waiting => waiting.Add(fill));
        using AsyncLock.Holder lead = await _leader.AcquireAsync(CancellationToken.None);
        try
        {
            return !_waiting.Contains(fill) || await TryNumberAllAsync(table);
        }
        catch (TableException failure) when (failure.Error == TableError.NotFound)
        {
            return false;
        }
        finally
        {
            ImmutableInterlocked.Update(ref _waiting, waiting => waiting.Remove(fill));
        }
    }

    private async Task<bool> TryNumberAllAsync(TableOutline table)
    {
        // Without the turn, a stream of rows would make every INSERT start over.
        await using WriterTurn turn = await core.Turns.TakeAsync(table.Name, CancellationToken.None);
        ImmutableList<Action<SerialNumbers>> group = [];
        await core.Roots.EditAsync(table.Id, Number, CancellationToken.None);
        ImmutableInterlocked.Update(ref _waiting, waiting => waiting.RemoveRange(group));
        return !group.IsEmpty;

        MetadataEdit? Number(TableState newest)
        {
            SerialNumbers numbers = new(newest.Metadata.Columns);
            group = newest.IsCalled(table.Name) ? _waiting : [];
            foreach (Action<SerialNumbers> fill in group)
            {
                fill(numbers);
                numbers.EndRequest();
            }

            return numbers.HasAdvanced ? SerialCounters.Raise(core.Roots.Edit(newest), numbers.Counters) : null;
        }
    }
}

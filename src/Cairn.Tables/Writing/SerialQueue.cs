using System.Collections.Immutable;
using Cairn.Primitives.Scheduling;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Core.Drafts;
using Cairn.Tables.Core.Turns;
using Cairn.Tables.Flushing;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Rows;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Writing;

/// <summary>Numbers one table's rows before they enter the log. Requests that arrive together share a commit.</summary>
/// <remarks>
/// Invariant: the committed counter covers every value in the log. A node keeps no numbers in stock, because another
/// writer could use one of them explicitly, and the generated row would then replace that writer's row.
/// Failure: the numbers stay unused, and the next request in line tries again for the others.
/// </remarks>
internal sealed class SerialQueue(TableCore core)
{
    private readonly Lock _gate = new();
    private readonly AsyncLock _leader = new();
    private ImmutableList<SerialRequest> _waiting = [];

    /// <returns>False if the caller must read the table again.</returns>
    public async Task<bool> TryNumberAsync(
        TableOutline table, SerialRequest request, CancellationToken cancellationToken)
    {
        try
        {
            using AsyncLock.Holder lead = await EnqueueAsync(request, cancellationToken);
            return !_waiting.Contains(request) || await TryNumberAllAsync(table, cancellationToken);
        }
        catch (TableException failure) when (failure.Error == TableError.NotFound)
        {
            return false;
        }
        finally
        {
            ImmutableInterlocked.Update(ref _waiting, waiting => waiting.Remove(request));
        }
    }

    /// <summary>
    /// Both queues have the same order. A numbered request could otherwise wait behind the next leader, while the
    /// statement that has the turn waits for its rows.
    /// </summary>
    private ValueTask<AsyncLock.Holder> EnqueueAsync(SerialRequest request, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            ImmutableInterlocked.Update(ref _waiting, waiting => waiting.Add(request));
            return _leader.AcquireAsync(cancellationToken);
        }
    }

    private async Task<bool> TryNumberAllAsync(TableOutline table, CancellationToken cancellationToken)
    {
        // Without the turn, a stream of rows would make every INSERT start over.
        await using WriterTurn turn = await core.Turns.TakeAsync(table.Name, cancellationToken);
        ImmutableList<SerialRequest> group = [];
        ImmutableList<SerialRequest> numbered = [];
        TicketQueue pending = PendingNumbers.OpenQueue(core.Parts, table.Id);
        try
        {
            // The other requests share these steps, so the leader's client cannot cancel them.
            await pending.JoinAsync(CancellationToken.None);
            await core.Roots.EditAsync(table.Id, Number, CancellationToken.None);
            numbered = group;
        }
        finally
        {
            core.Parts.Work.Start(LeaveAsync);
        }

        ImmutableInterlocked.Update(ref _waiting, waiting => waiting.RemoveRange(group));
        return !group.IsEmpty;

        MetadataEdit? Number(TableState newest)
        {
            SerialNumbers numbers = new(newest.Metadata);

            // If the horizon has passed the leader, a statement may have deleted its ticket.
            group = newest.IsCalled(table.Name) && newest.Outline.Horizon <= table.Version ? _waiting : [];
            group.ForEach(request => request.Fill(numbers));
            return numbers.HasAdvanced
                ? numbers.Record(SerialCounters.Raise(core.Roots.Edit(newest), numbers.Counters))
                : null;
        }

        async Task LeaveAsync()
        {
            try
            {
                foreach (SerialRequest request in numbered)
                {
                    await request.Ended;
                    if (request.IsInDoubt)
                    {
                        pending.Abandon();
                    }
                }

                await pending.DisposeAsync();
            }
            catch (Exception failure)
            {
                core.Events.OnFailed("Deleting a ticket", failure);
            }
        }
    }
}

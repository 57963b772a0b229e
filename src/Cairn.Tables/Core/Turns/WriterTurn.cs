using Cairn.Primitives.Scheduling;
using Cairn.Tables.Catalog;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Core.Turns;

/// <summary>A writer's place at the head of a table's queues. Dispose of it exactly once.</summary>
/// <param name="Table">The table.</param>
/// <param name="Local">The lock of this node, or null if the writer has waited too long for it.</param>
/// <param name="Queue">The queue of all nodes.</param>
internal sealed record WriterTurn(TableName Table, AsyncLock.Holder? Local, TicketQueue Queue) : IAsyncDisposable
{
    public async ValueTask DisposeAsync()
    {
        try
        {
            await Queue.DisposeAsync();
        }
        finally
        {
            Local?.Dispose();
        }
    }
}

using Cairn.Primitives.Clocks;

namespace Cairn.Tables.Storage;

/// <summary>
/// A queue of writers that spans nodes. Each place in it is an empty object whose name sorts by time.
/// </summary>
/// <remarks>
/// Purpose: a writer that keeps losing races takes a ticket, and the others then line up behind it.
/// Invariant: a ticket is no lock. Commits stay conditional, so no failure or clock can corrupt a table.
/// Failure: the ticket of a node that has crashed expires, because its holder no longer renews it.
/// </remarks>
internal sealed class TicketQueue(TableEnvironment parts, string name) : IAsyncDisposable
{
    /// <summary>With this backoff, a waiter looks at the queue about every 30 ms.</summary>
    private const int MaxBackoff = 3;

    private static readonly TimeSpan TicketLife = TimeSpan.FromSeconds(10);

    private readonly string _prefix = $"{StoreKeys.Turns}{name}/";
    private readonly CancellationTokenSource _left = new();
    private Task _renewing = Task.CompletedTask;
    private string? _key;
    private bool _isAbandoned;

    /// <summary>Returns the keys of the tickets that crashed nodes have left in any queue.</summary>
    public static async Task<List<string>> ListExpiredAsync(TableEnvironment parts, CancellationToken cancellationToken)
    {
        List<ListedObject> tickets = await parts.Store.ListAllAsync(StoreKeys.Turns, cancellationToken);
        DateTimeOffset limit = parts.Time.GetExpiryTime() - TicketLife;
        return [.. tickets.Where(ticket => ticket.Modified < limit).Select(ticket => ticket.Key)];
    }

    /// <summary>Waits until no ticket is ahead. If the queue is empty, this takes a ticket only on demand.</summary>
    /// <param name="needsTicket">Whether later writers must wait for this one in any case.</param>
    /// <param name="maxWait">The caller goes ahead after this time.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>Whether another writer was ahead.</returns>
    public async Task<bool> WaitAsync(bool needsTicket, TimeSpan maxWait, CancellationToken cancellationToken)
    {
        long began = parts.Time.GetTimestamp();
        bool hasWaited = false;
        try
        {
            if (_key is not null || (!needsTicket && !await IsAnyAheadAsync(cancellationToken)))
            {
                return false;
            }

            await JoinAsync(cancellationToken);
            bool HasTime() => parts.Time.GetElapsedTime(began) < maxWait;
            for (int look = 0; HasTime() && await IsAnyAheadAsync(cancellationToken); look++)
            {
                hasWaited = true;
                await parts.BackOffAsync(Math.Min(look, MaxBackoff), cancellationToken);
            }
        }
        catch (TableException failure) when (failure.Error == TableError.Unavailable)
        {
            // The write can still succeed without its place in the queue.
        }

        return hasWaited;
    }

    /// <summary>Takes a ticket without waiting for the others.</summary>
    public async Task JoinAsync(CancellationToken cancellationToken)
    {
        _key = _prefix + parts.NewId();
        await PutAsync(cancellationToken);
        _renewing = RenewAsync();
    }

    /// <summary>Waits until the tickets that exist now are gone or have expired.</summary>
    /// <returns>The keys of those that have expired.</returns>
    public async Task<List<string>> DrainAsync(CancellationToken cancellationToken)
    {
        List<ListedObject> present = await parts.Store.ListAllAsync(_prefix, cancellationToken);
        HashSet<string> first = [.. present.Select(ticket => ticket.Key)];
        for (int look = 0; present.Exists(IsLive); look++)
        {
            await parts.BackOffAsync(Math.Min(look, MaxBackoff), cancellationToken);
            present = await parts.Store.ListAllAsync(_prefix, cancellationToken);
            present.RemoveAll(ticket => !first.Contains(ticket.Key));
        }

        return present.ConvertAll(ticket => ticket.Key);
    }

    /// <summary>Makes disposal leave the ticket in the queue, where it expires.</summary>
    public void Abandon() => _isAbandoned = true;

    public async ValueTask DisposeAsync()
    {
        _left.Cancel();
        await _renewing;
        _left.Dispose();
        try
        {
            if (_key is not null && !_isAbandoned)
            {
                await parts.Store.DeleteAsync(_key, CancellationToken.None);
            }
        }
        catch (TableException failure) when (failure.Error == TableError.Unavailable)
        {
            // The ticket expires, and maintenance deletes it.
        }
    }

    private Task<string?> PutAsync(CancellationToken cancellationToken) =>
        parts.Store.PutAsync(_key!, ReadOnlyMemory<byte>.Empty, PutCondition.None, cancellationToken);

    private async Task<bool> IsAnyAheadAsync(CancellationToken cancellationToken) =>
        (await parts.Store.ListAllAsync(_prefix, cancellationToken))
            .Exists(ticket => IsLive(ticket) && (_key is null || string.CompareOrdinal(ticket.Key, _key) < 0));

    private bool IsLive(ListedObject ticket) => (parts.Time.GetUtcNow() - ticket.Modified).Duration() < TicketLife;

    private async Task RenewAsync()
    {
        while (!_left.IsCancellationRequested)
        {
            try
            {
                await Task.Delay(TicketLife / 3, parts.Time, _left.Token);
                await PutAsync(CancellationToken.None);
            }
            catch (Exception failure) when (failure is OperationCanceledException or TableException)
            {
                // Either the holder has left the queue, or the next renewal may succeed.
            }
        }
    }
}

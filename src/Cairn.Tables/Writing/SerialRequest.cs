using Cairn.Tables.Rows;

namespace Cairn.Tables.Writing;

/// <summary>Rows that need SERIAL numbers. Dispose of the request when they are in the log or abandoned.</summary>
/// <remarks>Concurrency: the leader of the queue must not read the rows after their owner has left.</remarks>
/// <param name="fill">Numbers the rows. It may be called again, and only its last call is valid.</param>
internal sealed class SerialRequest(Func<SerialNumbers, (RowBatch, WriteReceipt)> fill) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public (RowBatch Batch, WriteReceipt Receipt) Filled { get; private set; }

    public Task Ended => _ended.Task;

    /// <summary>The put has failed, but its rows may still arrive.</summary>
    public bool IsInDoubt { get; private set; }

    /// <summary>Awaits the put of the rows, and notes whether its outcome is unknown.</summary>
    public async Task<T> WatchAsync<T>(Task<T> put)
    {
        try
        {
            return await put;
        }
        catch (Exception failure) when (failure is not TableException { Error: not TableError.Unavailable })
        {
            IsInDoubt = true;
            throw;
        }
    }

    public void Fill(SerialNumbers numbers)
    {
        lock (_gate)
        {
            if (!Ended.IsCompleted)
            {
                Filled = fill(numbers);
            }
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _ended.TrySetResult();
        }
    }
}

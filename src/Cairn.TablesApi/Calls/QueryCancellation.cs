using System.Security.Cryptography;
using System.Text;
using Cairn.Tables;
using Cairn.Tables.Storage;
using Cairn.TablesApi.Access;

namespace Cairn.TablesApi.Calls;

/// <summary>Stops a statement by the id that its caller gave it, on whichever node it runs.</summary>
/// <remarks>
/// Steps: (1) the node that is asked puts a mark into the store; (2) a statement with an id looks for its mark now and then, stops,
/// and removes the mark; (3) the first node takes the removal as the answer, or removes the mark itself when nobody has.
/// Invariant: ids belong to their caller, so nobody stops the statement of another.
/// </remarks>
internal sealed class QueryCancellation(ITableStore store)
{
    private const string Marks = "_cairn/cancels/";
    private const int MaxIdLength = 128;

    /// <summary>The canceller waits this many pauses, which leaves a busy node several looks.</summary>
    private const int MaxLooks = 10;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    public Task<T> RunAsync<T>(Caller caller, string? id, Func<CancellationToken, Task<T>> run, CancellationToken cancellationToken) =>
        string.IsNullOrEmpty(id) ? run(cancellationToken) : RunWatchedAsync(KeyOf(caller, id), run, cancellationToken);

    /// <exception cref="TableException">NotFound: no such statement runs.</exception>
    public async Task CancelAsync(Caller caller, string id)
    {
        // The caller's going away must not leave the mark behind: it would stop the next statement of this id.
        string key = KeyOf(caller, id);
        await store.PutAsync(key, ReadOnlyMemory<byte>.Empty, PutCondition.None, CancellationToken.None); // (1)
        for (int looks = 0; looks < MaxLooks; looks++)
        {
            await Task.Delay(Pause);
            if (await store.ReadAsync(key, CancellationToken.None) is null) // (3)
            {
                return;
            }
        }

        await store.DeleteAsync(key, CancellationToken.None);
        throw new TableException(TableError.NotFound, $"You have no running statement with the query_id {id}.");
    }

    private static string KeyOf(Caller caller, string id) => id.Length > MaxIdLength
        ? throw TableException.Invalid($"A query_id can have at most {MaxIdLength} characters.")
        : Marks + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{caller.Name}\n{id}")));

    private async Task<T> RunWatchedAsync<T>(string key, Func<CancellationToken, Task<T>> run, CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<T> running = run(stop.Token);
        while (!stop.IsCancellationRequested && await Task.WhenAny(running, Task.Delay(Pause, stop.Token)) != running)
        {
            try
            {
                if (await store.ReadAsync(key, CancellationToken.None) is not null) // (2)
                {
                    await stop.CancelAsync();
                    await store.DeleteAsync(key, CancellationToken.None);
                }
            }
            catch (TableException)
            {
                // The statement does not depend on this look, and the next one may succeed.
            }
        }

        try
        {
            return await running;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TableException(TableError.Stopped, "The statement was canceled.");
        }
    }
}

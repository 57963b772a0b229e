using System.Threading.Channels;

namespace Cairn.Cli.Transfers;

/// <summary>Handles the entries of a listing in parallel, while the listing continues.</summary>
/// <remarks>Failure: an entry that fails is reported and left out. A failure of the listing or of the whole server is thrown.</remarks>
internal sealed class EntryWorkers(int concurrency, TransferReport report)
{
    /// <summary>The listing stays several pages ahead, so that workers do not wait for it and most transfers know their total.</summary>
    private const int MaxQueuedEntries = 5000;

    public async Task RunAsync<T>(
        IAsyncEnumerable<T> entries, Func<T, string> describe, Func<T, CancellationToken, Task> handle, CancellationToken cancellationToken)
    {
        var queue = Channel.CreateBounded<T>(MaxQueuedEntries);
        ParallelOptions options = new() { MaxDegreeOfParallelism = concurrency + 1, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, concurrency + 1, options, (index, token) => index == 0 ? ListAsync(token) : WorkAsync(token));

        async ValueTask ListAsync(CancellationToken token)
        {
            await foreach (T entry in entries.WithCancellation(token))
            {
                await queue.Writer.WriteAsync(entry, token);
            }

            report.HasTotal = true;
            queue.Writer.Complete();
        }

        async ValueTask WorkAsync(CancellationToken token)
        {
            await foreach (T entry in queue.Reader.ReadAllAsync(token))
            {
                try
                {
                    token.ThrowIfCancellationRequested();
                    await handle(entry, token);
                }
                catch (Exception failure) when (!token.IsCancellationRequested && report.CanContinueAfter(failure))
                {
                    report.Fail(describe(entry), TransferReport.Describe(failure));
                }

                report.CountHandled(1);
            }
        }
    }
}

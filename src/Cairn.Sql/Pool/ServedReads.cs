using System.Runtime.ExceptionServices;
using System.Text;
using Cairn.Sql.Files;
using Cairn.Tables;

namespace Cairn.Sql.Pool;

/// <summary>Serves the reads that a worker makes while it answers one request.</summary>
/// <remarks>Invariant: every read gets a response, also after a failure or a cancellation, so the worker never stays blocked.</remarks>
/// <param name="files">The only files that it may read.</param>
/// <param name="send">Sends a line to the worker.</param>
/// <param name="cancellationToken">Makes the reads fail.</param>
internal sealed class ServedReads(FileLease? files, Func<byte[], Task> send, CancellationToken cancellationToken) : IAsyncDisposable
{
    private readonly CancellationTokenSource _ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
    private readonly List<Task> _running = [];
    private ExceptionDispatchInfo? _failure;

    public void Start(string line)
    {
        _running.RemoveAll(read => read.IsCompleted);
        _running.Add(ServeAsync(JsonText.Decode<ReadRequest>(Encoding.UTF8.GetBytes(line[1..]), "The worker's request")));
    }

    /// <summary>DuckDB knows only that a read has failed, so this reports the cause.</summary>
    public void ThrowIfFailed() => Volatile.Read(ref _failure)?.Throw();

    public async ValueTask DisposeAsync()
    {
        if (_running.Count > 0)
        {
            await _ended.CancelAsync();

            // A response cannot be sent only if the worker has ended, which the caller notices.
            await Task.WhenAll(_running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        _ended.Dispose();
    }

    private async Task ServeAsync(ReadRequest read)
    {
        ReadResponse response = new(read.Number, null, null);
        try
        {
            response = files is null ? response : await files.ServeAsync(read, _ended.Token);
        }
        catch (Exception failure)
        {
            Interlocked.CompareExchange(ref _failure, ExceptionDispatchInfo.Capture(failure), null);
        }

        await send([(byte)ReadRequest.Mark, .. JsonText.Encode(response), (byte)'\n']);
    }
}

using System.Security.Cryptography;
using Cairn.Primitives.Memory;
using Cairn.TablesApi.Calls;
using Cairn.TablesApi.Postgres.Copy;
using Cairn.TablesApi.Postgres.Wire;

namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>The message loop of a client that has signed in.</summary>
/// <remarks>
/// Concurrency: messages are handled one at a time. Only <see cref="Cancel"/> is called from other connections.
/// Failure: after an error in the extended protocol, messages are skipped until the next Sync. A fatal error ends the loop.
/// </remarks>
internal sealed class Session(MessageChannel channel, SessionState state, ClientIdentity client, TableCalls calls)
{
    /// <summary>This holds the largest row of a table, even if it is sent in hexadecimal.</summary>
    public const int MaxMessageBytes = 8 << 20;

    /// <summary>An open portal keeps its result file, so it must not stay idle indefinitely.</summary>
    private static readonly TimeSpan PortalTimeout = TimeSpan.FromMinutes(30);

    private readonly int _secret = BitConverter.ToInt32(RandomNumberGenerator.GetBytes(sizeof(int)));
    private volatile CancellationTokenSource? _running;

    private StatementRunner Runner { get; } = new(calls, client, state);

    private QueryProtocol Protocol => field ??= new(channel, state, Runner, calls, client);

    /// <param name="draining">Ends the session as soon as it is idle.</param>
    /// <param name="closed">Signals that the client has disconnected.</param>
    public async Task RunAsync(CancellationToken draining, CancellationToken closed)
    {
        channel.BeginReadingAhead();
        channel.Send(BackendMessage.BackendKeyData, new FieldWriter().Int32(state.ProcessId).Int32(_secret));
        try
        {
            do
            {
                await SendReadyAsync();
            }
            while (await RunBatchAsync(draining, closed));
        }
        catch (SqlStateException failure)
        {
            throw state.Transaction.Explain(failure);
        }
        finally
        {
            Runner.Dispose();
            if (state.Transaction.Tables.HasPendingChanges)
            {
                string tables = string.Join(" and ", state.Transaction.Tables.PendingTables);
                Log.EndedUncommitted(calls.Logger, state.ProcessId, client.User, tables);
            }
        }
    }

    /// <summary>Cancels the running statement if the secret is the one that this session gave to its client.</summary>
    public void Cancel(int secret)
    {
        try
        {
            (secret == _secret ? _running : null)?.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // The statement has already ended.
        }
    }

    /// <summary>Handles the messages up to the next Sync or Query. Returns false if the client ends the session.</summary>
    private async Task<bool> RunBatchAsync(CancellationToken draining, CancellationToken closed)
    {
        // A block with writes may finish during a shutdown, because its client would otherwise assume a rollback and repeat them.
        char type = await ReadTypeAsync(state.Transaction.HasWrites ? CancellationToken.None : draining);
        using var running = CancellationTokenSource.CreateLinkedTokenSource(closed);
        _running = running;
        for (bool isSkipping = false; type != 'X'; type = await ReadTypeAsync(CancellationToken.None))
        {
            int size = await channel.ReadSizeAsync(type is 'S' or 'H' ? 0 : MaxMessageBytes, closed);
            bool isLast = type == 'S' || (type == 'Q' && !isSkipping);
            isSkipping = isSkipping || !await TryHandleAsync(type, size, running.Token, closed);
            await channel.SkipBodyAsync(closed);
            if (isLast)
            {
                await EndBatchAsync(running.Token, closed);
                return true;
            }

            if (type == 'H' || isSkipping || channel.NeedsFlush)
            {
                await channel.FlushAsync();
            }
        }

        return false;
    }

    private async Task<char> ReadTypeAsync(CancellationToken draining)
    {
        using var idle = CancellationTokenSource.CreateLinkedTokenSource(draining);
        bool waitsForFetch = false;
        try
        {
            Task<char> reading = ReadTypeAfterCopyAsync(idle.Token);
            if (!reading.IsCompleted)
            {
                TimeSpan? limit = state.Transaction.IdleLimit;
                waitsForFetch = !(limit < PortalTimeout) && state.Portals.Values.Any(portal => portal.HasPendingRows);
                idle.CancelAfter(waitsForFetch ? PortalTimeout : limit ?? Timeout.InfiniteTimeSpan);
            }

            char type = await reading;
            return "QPBDECSHX".Contains(type) ? type : throw SqlStateException.Malformed($"its type {(int)type} is not supported");
        }
        catch (OperationCanceledException) when (idle.IsCancellationRequested)
        {
            if (!draining.IsCancellationRequested && !waitsForFetch)
            {
                throw TransactionState.IdleTooLong();
            }

            throw draining.IsCancellationRequested
                ? new SqlStateException(SqlState.Shutdown, "This node is stopping. Connect again.")
                : new SqlStateException(SqlState.LimitExceeded, $"A result was left unread for {PortalTimeout.TotalMinutes} minutes.");
        }
    }

    private async Task<char> ReadTypeAfterCopyAsync(CancellationToken cancellationToken)
    {
        char type;
        while ((type = await channel.ReadTypeAsync(cancellationToken)) is 'd' or 'c' or 'f')
        {
            // The client of a COPY that has failed may still be sending.
            await channel.ReadSizeAsync(CopyMessages.MaxDataBytes, CancellationToken.None);
            await channel.SkipBodyAsync(CancellationToken.None);
        }

        return type;
    }

    private async Task<bool> TryHandleAsync(char type, int sizeBytes, CancellationToken running, CancellationToken closed)
    {
        try
        {
            using MemoryLease? memory = await state.Memory.ReserveMessageAsync(sizeBytes, running);
            await HandleAsync(type, await channel.ReadBodyAsync(closed), running);
            return true;
        }
        catch (Exception failure) when (failure is not ClientGoneException && !closed.IsCancellationRequested)
        {
            Report(failure);
            return false;
        }
    }

    private async Task EndBatchAsync(CancellationToken running, CancellationToken closed)
    {
        try
        {
            await Runner.EndBatchAsync(running);
        }
        catch (Exception failure) when (!closed.IsCancellationRequested)
        {
            Report(failure);
        }

        if (state.Transaction is { IsInBlock: false, IsFailed: true })
        {
            // The error has already said whether anything remains.
            await state.Transaction.TryRollBackAsync();
        }
    }

    private void Report(Exception failure)
    {
        SqlStateException error = Failures.Translate(failure, calls.Logger);
        if (error.IsFatal)
        {
            throw error;
        }

        state.Transaction.Fail();
        channel.SendError(state.Transaction.Explain(error), isFatal: false);
    }

    private Task HandleAsync(char type, FieldReader message, CancellationToken cancellationToken)
    {
        switch (type)
        {
            case 'Q':
                return Protocol.QueryAsync(message, cancellationToken);
            case 'P':
                return Protocol.ParseAsync(message, cancellationToken);
            case 'D':
                return Protocol.DescribeAsync(message, cancellationToken);
            case 'E':
                return Protocol.ExecuteAsync(message, cancellationToken);
            case 'B':
                Protocol.Bind(message);
                break;
            case 'C':
                Protocol.Close(message);
                break;
        }

        return Task.CompletedTask;
    }

    private Task SendReadyAsync()
    {
        channel.Send(BackendMessage.ReadyForQuery, new FieldWriter().Byte(state.Transaction.Status));
        return channel.FlushAsync();
    }
}

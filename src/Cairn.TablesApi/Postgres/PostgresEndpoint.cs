using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Cairn.Primitives.Resources;
using Cairn.Tables.Transactions;
using Cairn.TablesApi.Calls;
using Cairn.TablesApi.Postgres.Sessions;
using Cairn.TablesApi.Postgres.Wire;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace Cairn.TablesApi.Postgres;

/// <summary>Serves the connections of the PostgreSQL port.</summary>
/// <remarks>
/// Invariant: handshakes are limited separately from sessions, so a request to cancel a statement gets through when all sessions are taken.
/// Failure: whatever a client sends ends at most its own connection.
/// </remarks>
internal sealed class PostgresEndpoint(TableCalls calls, HttpsConnectionAdapterOptions? https, int maxSessions, PortMemory memory)
{
    public const int ReadAheadBytes = 64 << 10;

    /// <summary>This lets several connection pools fill at the same moment.</summary>
    public const int MaxHandshakes = 256;

    private const int KeepAliveSeconds = 60;

    private readonly ConcurrentDictionary<int, Session> _sessions = new();

    /// <summary>The connections that are signing in, oldest first. Access to the list is guarded by locking it.</summary>
    private readonly List<ConnectionContext> _handshakes = [];

    private int _sessionCount;
    private int _lastProcessId;

    public TimeSpan SignInTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>The value that <see cref="SessionSettings.Semantics"/> has unless a session sets it.</summary>
    public bool HasPostgresSemantics { get; init; }

    public async Task ServeAsync(ConnectionContext connection)
    {
        await using MessageChannel channel = new(new DuplexStream(connection.Transport));
        try
        {
            try
            {
                Handshake handshake = new(channel, calls, FindTlsOptions(connection));
                if (await SignInAsync(handshake, connection) is { } client)
                {
                    SessionSettings settings = new(channel, handshake.Settings, HasPostgresSemantics);
                    await RunSessionAsync(channel, settings, client, connection);
                }
            }
            catch (Exception failure) when (!IsDisconnect(failure))
            {
                channel.SendError(Failures.Translate(failure, calls.Logger), isFatal: true);
                await channel.FlushAsync();
            }
        }
        catch (Exception failure) when (IsDisconnect(failure))
        {
            // An orderly close would wait for the client to read the remaining output.
            connection.Abort();
        }
    }

    private static bool IsDisconnect(Exception failure) => failure is ClientGoneException or OperationCanceledException;

    /// <summary>An idle session has no timeout, so only TCP can discover that its client has vanished.</summary>
    private static void EnableKeepAlive(ConnectionContext connection)
    {
        try
        {
            Socket socket = connection.Features.GetRequiredFeature<IConnectionSocketFeature>().Socket;
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
        }
        catch (Exception failure) when (ClientGoneException.IsCause(failure))
        {
            throw new ClientGoneException(failure);
        }
    }

    private SslServerAuthenticationOptions? FindTlsOptions(ConnectionContext connection)
    {
        if (https is null)
        {
            return null;
        }

        SslServerAuthenticationOptions options = new()
        {
            ServerCertificate = https.ServerCertificate,
            EnabledSslProtocols = https.SslProtocols,
        };
        https.OnAuthenticate?.Invoke(connection, options);
        return options;
    }

    /// <returns>Null if the client has connected only to cancel a statement.</returns>
    private async Task<ClientIdentity?> SignInAsync(Handshake handshake, ConnectionContext connection)
    {
        using CancellationTokenSource timeout = new(SignInTimeout);
        lock (_handshakes)
        {
            _handshakes.Add(connection);
            if (_handshakes.Count > MaxHandshakes)
            {
                // If the newest connection were refused instead, silent sockets could lock everybody out.
                ConnectionContext oldest = _handshakes[0];
                _handshakes.RemoveAt(0);
                oldest.Abort();
            }
        }

        try
        {
            if (await handshake.ReadStartupAsync(timeout.Token) is var (processId, secret))
            {
                _sessions.GetValueOrDefault(processId)?.Cancel(secret);
                return null;
            }

            return await handshake.SignInAsync((connection.RemoteEndPoint as IPEndPoint)?.Address, timeout.Token);
        }
        finally
        {
            lock (_handshakes)
            {
                _handshakes.Remove(connection);
            }
        }
    }

    private async Task RunSessionAsync(
        MessageChannel channel, SessionSettings settings, ClientIdentity client, ConnectionContext connection)
    {
        // A session has state that its client cannot restore, so it counts as one long request.
        ConnectionSlot? slot = connection.Features.Get<ConnectionSlot>();
        slot?.BeginRequest();
        slot?.NoteAuthenticated();

        EnableKeepAlive(connection);
        await using TableSession tables = calls.Service.OpenSession();
        using SessionState state = new(channel, settings, memory, Interlocked.Increment(ref _lastProcessId), tables);
        try
        {
            if (Interlocked.Increment(ref _sessionCount) > maxSessions)
            {
                throw new SqlStateException(
                    SqlState.TooManyConnections,
                    $"All {maxSessions} connections are in use. Close one, or raise --tables-postgres-connections.");
            }

            Session session = _sessions[state.ProcessId] = new(channel, state, client, calls);
            var lifetime = connection.Features.GetRequiredFeature<IConnectionLifetimeNotificationFeature>();
            await session.RunAsync(lifetime.ConnectionClosedRequested, connection.ConnectionClosed);
        }
        finally
        {
            slot?.EndRequest();
            _sessions.TryRemove(state.ProcessId, out _);
            Interlocked.Decrement(ref _sessionCount);
        }
    }
}

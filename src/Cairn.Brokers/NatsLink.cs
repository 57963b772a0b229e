using System.Text.Json.Nodes;
using Cairn.Delivery.Events;
using Cairn.Objects.Events;
using Microsoft.Extensions.Logging;
using NATS.Client.Core;

namespace Cairn.Brokers;

/// <summary>Publishes events to a subject. A stream confirms each; without JetStream, the answer to a ping behind it does.</summary>
internal sealed class NatsLink(BrokerOptions options) : IBrokerLink
{
    private readonly ErrorCount _errors = new();
    private NatsConnection? _connection;

    public async Task OpenAsync(CancellationToken cancellationToken)
    {
        _connection = new NatsConnection(new NatsOpts
        {
            Url = "nats://" + options["ADDRESS"],
            Name = "cairn",
            LoggerFactory = _errors,
            ConnectTimeout = TimeSpan.FromSeconds(10),
            AuthOpts = new NatsAuthOpts
            {
                Username = options["USERNAME"],
                Password = options["PASSWORD"],
                Token = options["TOKEN"],
                CredsFile = options["USER_CREDENTIALS"],
            },
            TlsOpts = !options.IsOn("TLS") ? NatsTlsOpts.Default : new NatsTlsOpts
            {
                Mode = TlsMode.Require,
                ConfigureClientAuthentication = tls =>
                {
                    options.ApplyTls(tls);
                    return ValueTask.CompletedTask;
                },
            },
        });
        await _connection.ConnectAsync();
    }

    public async Task SendAsync(ObjectEvent told, string region, CancellationToken cancellationToken)
    {
        NatsConnection connection = _connection!;
        byte[] body = EventRecord.ForTarget(told, region);
        if (connection.ConnectionState != NatsConnectionState.Open)
        {
            throw new IOException("the connection was lost");
        }

        if (options.IsOn("JETSTREAM"))
        {
            NatsMsg<byte[]> answer =
                await connection.RequestAsync<byte[], byte[]>(options["SUBJECT"]!, body, cancellationToken: cancellationToken);
            JsonNode? receipt = answer.Data is null ? null : JsonNode.Parse(answer.Data);
            if (receipt?["error"] is not null || receipt?["stream"] is null)
            {
                throw new IOException($"no JetStream stream has stored the event: {receipt?["error"]?["description"]}");
            }

            return;
        }

        // The library connects again by itself, and an answer on another connection says nothing of the event.
        (int, string?, ulong?) before = Observe();
        await connection.PublishAsync(options["SUBJECT"]!, body, cancellationToken: cancellationToken);
        await connection.PingAsync(cancellationToken);
        if (Observe() != before)
        {
            throw new IOException($"the event was rejected, or the connection was lost: {_errors.Last}");
        }

        (int, string?, ulong?) Observe() => (_errors.Count, connection.ServerInfo?.Id, connection.ServerInfo?.ClientId);
    }

    public async ValueTask DisposeAsync()
    {
        _errors.Dispose();
        await (_connection?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    /// <summary>The library logs a refusal before it reads the answer to the ping; its events come at some later time.</summary>
    private sealed class ErrorCount : ILoggerFactory, ILogger
    {
        private int _count;

        public int Count => Volatile.Read(ref _count);

        public string? Last { get; private set; }

        public ILogger CreateLogger(string categoryName) => this;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Error;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel))
            {
                Last = formatter(state, exception);
                Interlocked.Increment(ref _count);
            }
        }

        public void Dispose() => Last = null;
    }
}

using System.Net.Security;
using Cairn.Delivery.Events;
using Cairn.Objects.Events;
using StackExchange.Redis;

namespace Cairn.Brokers;

/// <summary>Keeps a hash with a field for each object, or a list of all events.</summary>
internal sealed class RedisLink(BrokerOptions options) : IBrokerLink
{
    private ConnectionMultiplexer? _connection;

    public async Task OpenAsync(CancellationToken cancellationToken)
    {
        ConfigurationOptions configuration = new()
        {
            EndPoints = { options["ADDRESS"]! },
            User = options["USER"],
            Password = options["PASSWORD"],
            ClientName = "cairn",
            AbortOnConnectFail = true,
            ConnectRetry = 1,
            BacklogPolicy = BacklogPolicy.FailFast,
            ConfigurationChannel = "",
            TieBreaker = "",
            IncludeDetailInExceptions = false,
            Ssl = options.IsOn("TLS"),
            SslClientAuthenticationOptions = host =>
            {
                SslClientAuthenticationOptions tls = new() { TargetHost = host };
                options.ApplyTls(tls);
                return tls;
            },
        };
        _connection = await ConnectionMultiplexer.ConnectAsync(configuration);
    }

    public Task SendAsync(ObjectEvent told, string region, CancellationToken cancellationToken)
    {
        IDatabase database = _connection!.GetDatabase();
        RedisKey key = options["KEY"];
        return !options.IsNamespace ? database.ListRightPushAsync(key, EventRecord.ForList(told, region))
            : told.Kind == EventKinds.Removal ? database.HashDeleteAsync(key, EventRecord.KeyOf(told))
            : database.HashSetAsync(key, EventRecord.KeyOf(told), EventRecord.ForRow(told, region));
    }

    public ValueTask DisposeAsync() => _connection?.DisposeAsync() ?? ValueTask.CompletedTask;
}

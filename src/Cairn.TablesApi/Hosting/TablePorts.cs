using System.Net;
using System.Net.Sockets;
using Cairn.Http.Hosting;
using Cairn.TablesApi.Calls;
using Cairn.TablesApi.Configuration;
using Cairn.TablesApi.Postgres;
using Cairn.TablesApi.Rest;
using Cairn.TablesApi.Rpc;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace Cairn.TablesApi.Hosting;

/// <summary>The ports of tables.</summary>
/// <remarks>Failure: beside a store, a port that is taken is a line in the log, because a store without it is better than none.</remarks>
internal sealed class TablePorts(TableHostParts parts, TableCalls calls, HttpsConnectionAdapterOptions? https) : IAsyncDisposable
{
    private readonly GrpcEndpoint _grpc = new(calls, parts.Logs);

    /// <summary>Null: the port is not open.</summary>
    public HttpEndpoint? Rest { get; private set; }

    public HttpEndpoint? Grpc { get; private set; }

    public HttpEndpoint? Metrics { get; private set; }

    public HttpEndpoint? Postgres { get; private set; }

    public PostgresEndpoint PostgresEndpoint { get; } = new(
        calls, https, parts.Model.PostgresConnections, new(parts.Memory, parts.Model.PostgresConnections, parts.Model.Engine.CacheBytes))
    {
        HasPostgresSemantics = parts.Model.HasPostgresSemantics,
    };

    /// <exception cref="IOException">A port is taken, and the process serves nothing but tables.</exception>
    public async Task OpenAsync(RestEndpoint rest)
    {
        ServiceModel model = parts.Model;
        Rest = await OpenAsync(model.RestSetting, model.Rest, rest.HandleAsync);
        Grpc = await OpenAsync(model.GrpcSetting, model.Grpc, _grpc.HandleAsync, listen =>
        {
            listen.Protocols = HttpProtocols.Http2;
            listen.Use(next => connection => PlainHealthCheck.ServeAsync(connection, calls.Health, next));
        });
        Metrics = await OpenAsync(model.MetricsSetting, model.Metrics, new PrometheusEndpoint(calls).HandleAsync);

        // Kestrel only accepts these connections. They never reach its HTTP handler, and they negotiate TLS within their own protocol.
        Postgres = await ListenAsync(model.PostgresSetting, model.Postgres, tls: null, reserved => HttpEndpoint.StartAsync(
            reserved,
            _ => Task.CompletedTask,
            parts.Logs,
            new EndpointOptions
            {
                Connections = parts.Connections,
                ReadAheadBytes = PostgresEndpoint.ReadAheadBytes,
                Prepare = listen => listen.Use(_ => PostgresEndpoint.ServeAsync),
            }));
    }

    /// <summary>Lets requests in flight finish. The port for metrics stays open, so that monitors see it.</summary>
    public Task DrainAsync(TimeSpan limit) =>
        Task.WhenAll(new[] { Rest, Grpc, Postgres }.OfType<HttpEndpoint>().Select(port => port.DrainAsync(limit)));

    public async ValueTask DisposeAsync()
    {
        foreach (HttpEndpoint port in new[] { Rest, Grpc, Postgres, Metrics }.OfType<HttpEndpoint>())
        {
            await port.DisposeAsync();
        }

        await _grpc.DisposeAsync();
    }

    /// <summary>The address of a port as somebody on this machine can type it; null if the port is not open.</summary>
    public static string? AddressOf(HttpEndpoint? port)
    {
        if (port is null)
        {
            return null;
        }

        Uri uri = new(port.Addresses.First());
        bool isAny = IPAddress.TryParse(uri.Host, out IPAddress? host) && (host.Equals(IPAddress.Any) || host.Equals(IPAddress.IPv6Any));
        return $"{uri.Scheme}://{(isAny ? "127.0.0.1" : uri.Host)}:{uri.Port}";
    }

    private Task<HttpEndpoint?> OpenAsync(
        string setting, ListenAddress? address, RequestDelegate handler, Action<ListenOptions>? prepare = null)
    {
        EndpointOptions options = new()
        {
            Connections = parts.Connections,
            ReadAheadBytes = parts.Memory.ReadAheadBytes,
            Prepare = prepare,
        };
        return ListenAsync(setting, address, https, reserved => HttpEndpoint.StartAsync(reserved, handler, parts.Logs, options));
    }

    private async Task<HttpEndpoint?> ListenAsync(
        string setting, ListenAddress? address, HttpsConnectionAdapterOptions? tls, Func<ReservedAddress, Task<HttpEndpoint>> start)
    {
        if (address is null)
        {
            return null;
        }

        try
        {
            using var reserved = ReservedAddress.Take(setting, address with { Host = address.Host ?? parts.Host }, tls);
            return await start(reserved);
        }
        catch (Exception failure) when (parts.Store is not null && failure is IOException or SocketException)
        {
            Log.PortTaken(calls.Logger, failure.Message);
            return null;
        }
    }
}

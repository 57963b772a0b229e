using System.Net;
using Cairn.Cluster.Topology;
using Cairn.Http.Hosting;
using Cairn.Server.Diagnostics;
using Cairn.Server.Options;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Http;

/// <summary>The addresses that a node needs for its clients, bound before it changes anything on its drives.</summary>
/// <remarks>Failure: a store without its console is better than none, so that a taken port of the console is a line in the log.</remarks>
internal sealed class ClientAddresses : IDisposable
{
    /// <summary>Of the S3 API.</summary>
    public required ReservedAddress Api { get; init; }

    /// <summary>For metrics alone; null: there is none.</summary>
    public ReservedAddress? Metrics { get; private set; }

    /// <summary>Null if the node serves no static websites.</summary>
    public ReservedAddress? Website { get; private set; }

    /// <summary>Null: there is none, or somebody else has it.</summary>
    public ReservedAddress? Console { get; private set; }

    /// <summary>Tells when the certificate ends; null: there is none.</summary>
    public Func<DateTimeOffset>? CertificateEnd { get; private init; }

    /// <summary>Where people reach the S3 API.</summary>
    public StoreUrl FindPublicAddress(ServerModel model, TopologyNode own)
    {
        string host = model.Topology.IsDistributed ? model.Topology.MovedHosts.Locate(own.Host)
            : model.Address.Name is { } name ? name
            : model.Address.Host is { } given && !given.Equals(IPAddress.Any) && !given.Equals(IPAddress.IPv6Any) ? given.ToString()
            : Environment.MachineName;
        Uri url = model.ServerUrl ?? new UriBuilder(Api.Https is null ? "http" : "https", host, Api.Port).Uri;
        return new StoreUrl(url, IsConfigured: model.ServerUrl is not null);
    }

    /// <summary>Takes all of them.</summary>
    /// <exception cref="IOException">Somebody else has an address, or this machine does not.</exception>
    /// <exception cref="Cluster.Security.CertificateException">The certificate cannot be used.</exception>
    public static ClientAddresses Take(ServerModel model, TimeProvider time, ILogger logger)
    {
        Func<DateTimeOffset>? end = null;
        HttpsConnectionAdapterOptions? https =
            model.Certificate is { } files ? HttpsCertificate.Open(files, time, logger, out end) : null;
        ClientAddresses taken = new()
        {
            Api = ReservedAddress.Take(ServerSettings.Address.Key, model.Address, https), CertificateEnd = end,
        };
        try
        {
            taken.Metrics = model.MetricsAddress is { } metrics
                ? ReservedAddress.Take(ServerSettings.MetricsAddress.Key, metrics, https)
                : null;
            taken.Website = model.WebsiteAddress is { } website ? ReservedAddress.Take(WebsiteSettings.Address.Key, website, https) : null;
            taken.Console = TakeConsole(model, https, logger);
            return taken;
        }
        catch
        {
            taken.Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        Api.Dispose();
        Metrics?.Dispose();
        Website?.Dispose();
        Console?.Dispose();
    }

    private static ReservedAddress? TakeConsole(ServerModel model, HttpsConnectionAdapterOptions? https, ILogger logger)
    {
        try
        {
            return model.ConsoleAddress is { } address
                ? ReservedAddress.Take(ServerSettings.ConsoleAddress.Key, address, https)
                : null;
        }
        catch (IOException failure)
        {
            Log.NoConsole(logger, failure.Message);
            return null;
        }
    }
}

using Cairn.Client.S3;
using Microsoft.Extensions.Logging;

namespace Cairn.Telemetry.Otlp;

/// <summary>Logs when a collector stops taking a signal, and when it takes it again. The SDK itself fails in silence.</summary>
internal sealed class CollectorWatch(string signal, ILogger logger)
    : DelegatingHandler(new SocketsHttpHandler { Proxy = EnvironmentProxy.Instance })
{
    private bool _isFailing;

    // The SDK sends synchronously, on a thread of its own.
    protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken) =>
        SendAsync(request, cancellationToken).GetAwaiter().GetResult();

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            HttpResponseMessage response = await base.SendAsync(request, cancellationToken);
            Note(response.IsSuccessStatusCode ? null : $"it returned {(int)response.StatusCode}");
            return response;
        }
        catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException)
        {
            Note(failure is HttpRequestException ? failure.Message : "it did not respond in time");
            throw;
        }
    }

    private void Note(string? problem)
    {
        if (problem is not null && !_isFailing)
        {
            Log.CollectorFails(logger, signal, problem);
        }
        else if (problem is null && _isFailing)
        {
            Log.CollectorIsBack(logger, signal);
        }

        _isFailing = problem is not null;
    }
}

using System.Net.Http.Headers;
using Cairn.Primitives.Jobs;

namespace Cairn.Telemetry;

/// <summary>Posts documents to addresses that the operator has set.</summary>
public static class WebhookClient
{
    public static HttpClient Create(TimeSpan answerTime) => new(new SocketsHttpHandler
    {
        // The address is what the operator wrote, and nobody else's word changes it.
        AllowAutoRedirect = false,
        UseProxy = false,
        UseCookies = false,
        // A name that moved to another address is noticed.
        PooledConnectionLifetime = TimeSpan.FromMinutes(5),
    })
    {
        Timeout = answerTime,
    };

    /// <summary>As MinIO has it: a token of one word is a bearer's, and two words are the whole header.</summary>
    public static string? AuthorizationOf(string? token) =>
        token is null || token.Contains(' ', StringComparison.Ordinal) ? token : $"Bearer {token}";

    /// <returns>Null when the receiver has answered with success; otherwise what happened instead.</returns>
    public static async Task<DeliveryFailure?> PostAsync(
        HttpClient http, Uri address, string? authorization, ReadOnlyMemory<byte> body, string type, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, address) { Content = new ReadOnlyMemoryContent(body) };
        request.Content.Headers.ContentType = new MediaTypeHeaderValue(type);
        if (authorization is not null)
        {
            request.Headers.TryAddWithoutValidation("Authorization", authorization);
        }

        try
        {
            using HttpResponseMessage response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            int status = (int)response.StatusCode;
            return response.IsSuccessStatusCode ? null : new DeliveryFailure($"it returned {status}", status is 400 or 413 or 422);
        }
        catch (Exception failure) when (failure is HttpRequestException or OperationCanceledException)
        {
            return new DeliveryFailure(failure is HttpRequestException ? failure.Message : "it did not respond in time");
        }
    }
}

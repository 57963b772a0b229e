using System.Globalization;
using System.Net;
using System.Security.Cryptography;

namespace Cairn.Client.S3;

/// <summary>A typed S3 client for any endpoint.</summary>
/// <remarks>
/// Purpose: one small client for everything of ours that talks S3, instead of a private one in each.
/// Concurrency: any caller, any number at once, up to the options' connections.
/// Failure: an answer that is not a success becomes an <see cref="S3Exception"/> with the server's code; no answer at
/// all an <see cref="HttpRequestException"/>. Only <see cref="S3ClientOptions.MaxAttempts"/> causes retries.
/// Cancellation: a write may or may not have taken effect.
/// </remarks>
public sealed partial class S3Client(S3ClientOptions options) : IDisposable
{
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(30);

    private readonly SignedHttp _http = new(options);

    public void Dispose() => _http.Dispose();

    /// <summary>The failures after which the AWS SDKs try again. A server that cannot be reached at all is reported at once.</summary>
    private static bool IsTransient(Exception failure) => failure
        is S3Exception { IsTransient: true }
        or HttpRequestException { HttpRequestError: HttpRequestError.ResponseEnded or HttpRequestError.Unknown };

    /// <summary>Sends a request; the caller disposes the response, whose body has not been read yet.</summary>
    private async Task<HttpResponseMessage> SendAsync(S3Request request, CancellationToken cancellationToken)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return await SendOnceAsync(request, cancellationToken);
            }
            catch (Exception failure) when (attempt < options.MaxAttempts && request.Stream is null && IsTransient(failure))
            {
                TimeSpan backoff = TimeSpan.FromMilliseconds(RandomNumberGenerator.GetInt32(100, 200) << Math.Min(attempt - 1, 7));
                TimeSpan asked = (failure as S3Exception)?.RetryAfter ?? TimeSpan.Zero;
                await Task.Delay(asked > backoff && asked <= MaxBackoff ? asked : backoff, options.Time, cancellationToken);
            }
        }
    }

    private async Task<HttpResponseMessage> SendOnceAsync(S3Request request, CancellationToken cancellationToken)
    {
        HttpResponseMessage response = await _http.SendAsync(request, cancellationToken);
        if (response.IsSuccessStatusCode || (request.MayBeMissing && response.StatusCode == HttpStatusCode.NotFound))
        {
            return response;
        }

        using (response)
        {
            string body = await response.Content.ReadAsStringAsync(cancellationToken);
            throw S3Exception.From(response, body);
        }
    }

    private static string Number(long value) => value.ToString(CultureInfo.InvariantCulture);
}

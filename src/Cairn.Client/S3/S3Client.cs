using System.Globalization;
using System.Net;
using System.Xml;

namespace Cairn.Client.S3;

/// <summary>A typed S3 client for any endpoint.</summary>
/// <remarks>
/// Purpose: one small client for everything of ours that talks S3, with the only timeouts and retries of its requests.
/// Concurrency: any caller, any number at once, up to the options' connections.
/// Failure: an error response, also one with status 200, becomes an <see cref="S3Exception"/> with the server's code.
/// A missing or stalled response is an <see cref="HttpRequestException"/>, and a download that breaks off an
/// <see cref="IOException"/>. Only <see cref="S3ClientOptions.MaxAttempts"/> causes retries.
/// Cancellation: a write may or may not have taken effect.
/// </remarks>
public sealed partial class S3Client(S3ClientOptions options) : IDisposable
{
    private readonly SignedHttp _http = new(options);

    public void Dispose() => _http.Dispose();

    /// <summary>Sends a request until it succeeds or cannot succeed. The content of an object does not resume.</summary>
    internal async Task<HttpResponseMessage> SendWithRetriesAsync(S3Request request, CancellationToken cancellationToken)
    {
        await using Stream? body = request.Stream;
        bool canRepeat = options.MaxAttempts > 1 && body is not { CanSeek: false };
        bool mayFollow = canRepeat && request.Bucket.Length > 0;
        RetryState retries = new(options, canRepeat);
        while (true)
        {
            try
            {
                return await SendOnceAsync(request, retries.GetTimeout(request.IsLongWork), cancellationToken);
            }
            catch (Exception failure) when (canRepeat && IsTransient(failure))
            {
                if (!await retries.TryBackOffAsync(failure, cancellationToken))
                {
                    throw;
                }
            }
            catch (S3Exception redirect) when (mayFollow && FindRegionToFollow(redirect) is { } region)
            {
                mayFollow = false;
                _http.MoveBucket(request.Bucket, region);
            }
            catch (S3Exception refusal) when (canRepeat)
            {
                refusal.MayHaveTakenEffect = retries.MayHaveTakenEffect;
                if (await ExamineAsync(request, refusal, cancellationToken) is { } success)
                {
                    return success;
                }

                throw;
            }
        }
    }

    /// <summary>Sends a request. The caller disposes the response, whose body is in memory unless it is an object's.</summary>
    private async Task<HttpResponseMessage> SendAsync(S3Request request, CancellationToken cancellationToken)
    {
        HttpResponseMessage response = await SendWithRetriesAsync(request, cancellationToken);
        if (options.MaxAttempts > 1 && request.Method == HttpMethod.Get && request.ReadsObject)
        {
            ResumingBody.Attach(this, options, request, response);
        }

        return response;
    }

    /// <summary>The failures after which the AWS SDKs try again. A server that was never reached is reported at once.</summary>
    private bool IsTransient(Exception failure) => failure switch
    {
        S3Exception error => error.IsTransient,
        HttpRequestException { InnerException: CertificateException } => false,
        _ when RetryState.IsCutOff(failure) => true,
        HttpRequestException request => _http.HasResponded && request.HttpRequestError
            is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError
            or HttpRequestError.SecureConnectionError or HttpRequestError.ProxyTunnelError,
        _ => false,
    };

    // Outside AWS, status 400 means that the region of the whole server was set wrongly, which the user has to correct.
    private string? FindRegionToFollow(S3Exception refusal) =>
        refusal.Status != HttpStatusCode.BadRequest || AwsHosts.IsAws(options.Endpoint) ? refusal.BucketRegion : null;

    private async Task<HttpResponseMessage> SendOnceAsync(
        S3Request request, TimeSpan timeout, CancellationToken cancellationToken)
    {
        bool readsObject = request.ReadsObject;
        HttpResponseMessage response = await _http.SendAsync(request, timeout, isStreamed: readsObject, cancellationToken);
        try
        {
            if (request.MayBeMissing && response.StatusCode == HttpStatusCode.NotFound)
            {
                return response;
            }

            if (!response.IsSuccessStatusCode)
            {
                throw S3Exception.From(response, await response.Content.ReadAsStringAsync(cancellationToken));
            }

            if (request.IsLongWork || (!readsObject && response.Content.Headers.ContentLength != 0
                && S3Xml.IsError(await response.Content.ReadAsByteArrayAsync(cancellationToken))))
            {
                await S3Xml.ReadAsync(response, cancellationToken);
            }

            return response;
        }
        catch (XmlException)
        {
            // The server sent the status and perhaps keep-alive whitespace, but never the outcome.
            response.Dispose();
            throw new HttpRequestException(HttpRequestError.ResponseEnded, "The response ended before its result.");
        }
        catch
        {
            response.Dispose();
            throw;
        }
    }

    private static string Number(long value) => value.ToString(CultureInfo.InvariantCulture);
}

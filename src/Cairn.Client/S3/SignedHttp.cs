using System.Collections.Concurrent;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using Cairn.Primitives.Codecs;
using Cairn.Primitives.SigV4;

namespace Cairn.Client.S3;

/// <summary>Signs requests and sends each once, with a stall timeout. The S3 and admin clients share it.</summary>
/// <remarks>
/// Concurrency: any caller.
/// Failure: a missing response is an <see cref="HttpRequestException"/>. If the server stalled, its error is
/// <see cref="HttpRequestError.ConnectionError"/> and its innermost exception a <see cref="TimeoutException"/>.
/// </remarks>
internal sealed class SignedHttp : IDisposable
{
    public const string UnsignedPayload = "UNSIGNED-PAYLOAD";

    private static readonly UriCreationOptions AsWritten = new() { DangerousDisablePathAndQueryCanonicalization = true };

    private readonly S3ClientOptions _options;
    private readonly Route _home;
    private readonly ConcurrentDictionary<string, Route> _movedBuckets = [];
    private readonly ClientTraffic _traffic;
    private readonly HttpClient _http;
    private volatile bool _hasResponded;

    public SignedHttp(S3ClientOptions options)
    {
        _options = options;
        _home = new Route(options);
        _traffic = new ClientTraffic(options.MaxConnections);

        // A transfer that makes progress may take any time.
        _http = new HttpClient(ServerConnections.CreateHandler(options)) { Timeout = Timeout.InfiniteTimeSpan };
    }

    /// <summary>
    /// Whether the server has ever responded. Until then, a failed connection probably means a wrong address.
    /// </summary>
    public bool HasResponded => _hasResponded;

    public void Dispose() => _http.Dispose();

    /// <summary>
    /// Signs later requests for a bucket for another region. On AWS, they also go to that region's endpoint.
    /// </summary>
    public void MoveBucket(string bucket, string region) => _movedBuckets[bucket] =
        new Route(_options with { Region = region, Endpoint = AwsHosts.MoveToRegion(_options.Endpoint, region) });

    /// <summary>Sends one request. The caller disposes the response.</summary>
    /// <param name="request">The request.</param>
    /// <param name="timeout">The stall timeout until this method returns. Later reads have that of the options.</param>
    /// <param name="isStreamed">
    /// Whether the caller reads the body of a success as it arrives. Any other body is in memory on return.
    /// </param>
    /// <param name="cancellationToken">Ends the request, but not the reading of a streamed body.</param>
    public async Task<HttpResponseMessage> SendAsync(
        S3Request request, TimeSpan timeout, bool isStreamed, CancellationToken cancellationToken)
    {
        // Google Cloud Storage and Cloudflare R2 decompress a stored object for a client that does not accept gzip.
        for (bool acceptsGzip = isStreamed && request.ReadsObject; ; acceptsGzip = false)
        {
            StallWatch watch = new(_traffic, timeout);
            using HttpRequestMessage message = Sign(request, watch);
            if (acceptsGzip)
            {
                // The header is not signed, because Google's front end rewrites it.
                message.Headers.TryAddWithoutValidation("Accept-Encoding", "gzip");
            }

            HttpResponseMessage response = await ExchangeAsync(message, watch, isStreamed, cancellationToken);
            if (!acceptsGzip || !response.IsCompressedInTransit())
            {
                return response;
            }

            response.Dispose();
        }
    }

    /// <summary>Sends a GET that needs no credentials. The caller reads the body and disposes the response.</summary>
    public async Task<HttpResponseMessage> SendUnsignedAsync(string path, CancellationToken cancellationToken)
    {
        using HttpRequestMessage message = new(HttpMethod.Get, new Uri(_options.Endpoint, path));
        StallWatch watch = new(_traffic, _options.StallTimeout);
        return await ExchangeAsync(message, watch, isStreamed: true, cancellationToken);
    }

    /// <summary>Takes ownership of the watch, and passes it on to the body of the response.</summary>
    private async Task<HttpResponseMessage> ExchangeAsync(
        HttpRequestMessage message, StallWatch watch, bool isStreamed, CancellationToken cancellationToken)
    {
        HttpResponseMessage? response = null;
        try
        {
            using CancellationTokenRegistration link = watch.Link(cancellationToken);
            watch.Start();
            response = await _http.SendAsync(message, HttpCompletionOption.ResponseHeadersRead, watch.Token);
            watch.Stop();
            _hasResponded = true;
            if (message.Method == HttpMethod.Head || response.Content.Headers.ContentLength == 0)
            {
                watch.Dispose();
                return response;
            }

            Stream body = await response.Content.ReadAsStreamAsync(cancellationToken);
            new WatchedBody(body, watch).ReplaceContentOf(response);
            if (isStreamed && response.IsSuccessStatusCode)
            {
                watch.Limit = _options.StallTimeout;
                return response;
            }

            await response.Content.LoadIntoBufferAsync(cancellationToken);
            watch.Dispose();
            return response;
        }
        catch (Exception failure)
        {
            response?.Dispose();
            watch.Dispose();
            cancellationToken.ThrowIfCancellationRequested();
            if (watch.Token.IsCancellationRequested)
            {
                TimeoutException stall = watch.DescribeStall();
                throw new HttpRequestException(HttpRequestError.ConnectionError, stall.Message, stall);
            }

            // The framework's message only refers to the inner exception, which many callers do not show.
            if (failure.GetBaseException() is CertificateException rejection)
            {
                throw new HttpRequestException(HttpRequestError.SecureConnectionError, rejection.Message, rejection);
            }

            throw;
        }
    }

    private HttpRequestMessage Sign(S3Request request, StallWatch watch)
    {
        DateTimeOffset now = _options.Time.GetUtcNow();
        Route route = _movedBuckets.GetValueOrDefault(request.Bucket, _home);
        string host = route.Options.HostOf(request.Bucket);
        string path = BuildPath(request);
        string payloadHash = request.Stream is not null || request.BodyMd5 is not null
            ? UnsignedPayload
            : Convert.ToHexStringLower(SHA256.HashData(request.Body.Span));

        var headers = new List<KeyValuePair<string, string>>(request.Headers.Count + 3)
        {
            new("host", host),
            new("x-amz-content-sha256", payloadHash),
            new("x-amz-date", SigV4Time.Format(now)),
        };
        if (_options.SessionToken is { } token)
        {
            headers.Add(new("x-amz-security-token", token));
        }

        if (ReplicaHeaders.LacksKind(request.Headers))
        {
            headers.Add(new(ReplicaHeaders.Kind, ReplicaHeaders.Copy));
        }

        headers.AddRange(request.Headers);
        SignedRequest signed = route.Signer.Sign(
            new SignableRequest
            {
                Method = request.Method.Method,
                Path = path,
                Query = request.Query,
                Headers = headers.ToArray(),
                PayloadHash = payloadHash,
            },
            now);

        string query = request.Query.Length > 0 ? "?" + request.Query : "";
        var message = new HttpRequestMessage(
            request.Method, new Uri($"{_options.Endpoint.Scheme}://{host}{path}{query}", AsWritten));
        AddContent(message, request, watch);
        foreach (KeyValuePair<string, string> header in headers)
        {
            if (!message.Headers.TryAddWithoutValidation(header.Key, header.Value))
            {
                message.Content?.Headers.TryAddWithoutValidation(header.Key, header.Value);
            }
        }

        if (!_options.IsAnonymous)
        {
            message.Headers.TryAddWithoutValidation("Authorization", signed.Authorization);
        }

        return message;
    }

    public string BuildPath(S3Request request)
    {
        string key = PercentEncoding.Encode(request.Key, keepSlash: true);
        return _options.IsPathStyle && request.Bucket.Length > 0
            ? request.Key.Length > 0 ? $"/{request.Bucket}/{key}" : $"/{request.Bucket}"
            : $"/{key}";
    }

    private void AddContent(HttpRequestMessage message, S3Request request, StallWatch watch)
    {
        if (request.Stream is not null)
        {
            message.Headers.ExpectContinue = request.ExpectsContinue;
        }

        // The framework silently repeats a request without content if its connection closes. An empty body prevents
        // that, so the client knows when a deletion may have happened already.
        bool hasContent = request.Method == HttpMethod.Put || request.Method == HttpMethod.Post
            || (request.Method == HttpMethod.Delete && _options.MaxAttempts > 1);
        if (request.Stream is not null || hasContent)
        {
            message.Content = new WatchedUpload(request, watch);
        }

        if (message.Content is not null && request.ContentType is not null)
        {
            message.Content.Headers.ContentType = MediaTypeHeaderValue.Parse(request.ContentType);
        }
    }

    /// <summary>The endpoint and the region that the requests for a bucket use.</summary>
    private sealed class Route(S3ClientOptions options)
    {
        public S3ClientOptions Options => options;

        public SigV4Signer Signer { get; } = new(options.AccessKey, options.SecretKey, options.Region);
    }
}

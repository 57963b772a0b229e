using System.Net;
using System.Xml;
using System.Xml.Linq;
using Cairn.Client.S3;
using Cairn.Primitives.Scheduling;

namespace Cairn.Migration.Servers;

/// <summary>Sends read requests to an S3 server, with a timeout, and retries them while the server throttles or is unreachable.</summary>
/// <remarks>
/// Failure: a request that may succeed later ends in an <see cref="IOException"/>. A refusal becomes an
/// <see cref="InvalidDataException"/>, whose status <see cref="StatusOf"/> returns.
/// </remarks>
internal sealed class ServerReader(S3ClientOptions options, TimeSpan retryDelay) : IDisposable
{
    /// <summary>With the default delay, the waits add up to half a minute, which outlasts the restart of a server.</summary>
    private const int MaxAttempts = 7;

    private readonly S3Client _client = new(options with { MaxAttempts = 1 });
    private readonly Backoff _backoff = new(retryDelay, TimeSpan.FromSeconds(30));

    /// <summary>Until the server has responded once, a failed connection probably means a wrong address and is not retried.</summary>
    private volatile bool _hasResponded;

    /// <summary>The longest wait for a response, or for the next bytes of an object. A cold listing can take a minute.</summary>
    public static TimeSpan Timeout { get; } = TimeSpan.FromMinutes(2);

    public static HttpStatusCode? StatusOf(InvalidDataException refusal) => (refusal.InnerException as S3Exception)?.Status;

    public static bool IsUnsupported(InvalidDataException refusal) => refusal.InnerException
        is S3Exception { Status: HttpStatusCode.NotImplemented or HttpStatusCode.MethodNotAllowed }
        or S3Exception { Code: "NotImplemented" };

    public static Dictionary<string, string> HeadersOf(HttpResponseMessage response) =>
        response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated)
            .ToDictionary(header => header.Key.ToLowerInvariant(), header => header.Value.ToString());

    public void Dispose() => _client.Dispose();

    public Task<Dictionary<string, string>> ReadHeadersAsync(S3Request request, CancellationToken cancellationToken) =>
        ReadAsync(request, (response, _) => Task.FromResult(HeadersOf(response)), cancellationToken);

    public Task<byte[]> ReadBytesAsync(S3Request request, CancellationToken cancellationToken) =>
        ReadAsync(request, (response, token) => response.Content.ReadAsByteArrayAsync(token), cancellationToken);

    /// <summary>Reads a document with the given root element. Any other document could pass for an empty list.</summary>
    public Task<T> ReadXmlAsync<T>(S3Request request, string root, Func<XElement, T> parse, CancellationToken cancellationToken) =>
        ReadAsync(
            request,
            async (response, token) => await S3Xml.ReadAsync(response, token) is var document && document.Name.LocalName == root
                ? parse(document)
                : throw new FormatException($"Expected a {root} document."),
            cancellationToken);

    public Task<T> ReadAsync<T>(
        S3Request request, Func<HttpResponseMessage, CancellationToken, Task<T>> read, CancellationToken cancellationToken) =>
        RetryAsync(
            async token =>
            {
                using HttpResponseMessage response = await _client.SendRequestAsync(request, token);
                return await read(response, token);
            },
            cancellationToken);

    /// <summary>Returns a response whose body has not been read. The caller disposes it.</summary>
    public Task<HttpResponseMessage> OpenAsync(S3Request request, CancellationToken cancellationToken) =>
        RetryAsync(token => _client.SendRequestAsync(request, token), cancellationToken);

    private async Task<T> RetryAsync<T>(Func<CancellationToken, Task<T>> send, CancellationToken cancellationToken)
    {
        for (int attempt = 1; ; attempt++)
        {
            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            timeout.CancelAfter(Timeout);
            try
            {
                T result = await send(timeout.Token);
                _hasResponded = true;
                return result;
            }
            catch (S3Exception refusal) when (!refusal.IsTransient)
            {
                throw new InvalidDataException($"{options.Endpoint.Authority} returned {refusal.Message}", refusal);
            }
            catch (Exception failure) when (failure is XmlException or FormatException or OverflowException)
            {
                throw new InvalidDataException($"{options.Endpoint.Authority} sent an invalid S3 response: {failure.Message}", failure);
            }
            catch (Exception failure) when (failure is S3Exception or HttpRequestException or IOException or OperationCanceledException)
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (attempt == MaxAttempts || !(_hasResponded || failure is S3Exception))
                {
                    string cause = failure is OperationCanceledException ? "timeout" : failure.GetBaseException().Message;
                    throw new IOException($"A request to {options.Endpoint.Authority} failed ({cause}).", failure);
                }

                await Task.Delay(_backoff.After(attempt), cancellationToken);
            }
        }
    }
}

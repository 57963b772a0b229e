using System.Net;
using System.Xml;
using System.Xml.Linq;
using Cairn.Client.S3;

namespace Cairn.Migration.Servers;

/// <summary>Sends read requests to an S3 server, and sorts their failures by whether they concern only one request.</summary>
/// <remarks>
/// Failure: an unavailable server and rejected credentials end in an <see cref="IOException"/>. Any other refusal
/// becomes an <see cref="InvalidDataException"/>, whose status <see cref="StatusOf"/> returns.
/// </remarks>
internal sealed class ServerReader(S3ClientOptions options, TimeSpan retryDelay) : IDisposable
{
    /// <summary>With the default delay, the waits exceed half a minute, which outlasts the restart of a server.</summary>
    private const int MaxAttempts = 7;

    private readonly S3Client _client = new(options with { MaxAttempts = MaxAttempts, RetryDelay = retryDelay });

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
        TranslateAsync(async () =>
        {
            using HttpResponseMessage response = await _client.SendRequestAsync(request, cancellationToken);
            return await read(response, cancellationToken);
        });

    public Task<IReadOnlyList<S3Bucket>> ListBucketsAsync(CancellationToken cancellationToken) =>
        TranslateAsync(() => _client.ListBucketsAsync(cancellationToken));

    /// <summary>Returns a response whose body has not been read. The caller disposes it.</summary>
    public Task<HttpResponseMessage> OpenAsync(S3Request request, CancellationToken cancellationToken) =>
        TranslateAsync(() => _client.SendRequestAsync(request, cancellationToken));

    private async Task<T> TranslateAsync<T>(Func<Task<T>> send)
    {
        string server = options.Endpoint.Authority;
        try
        {
            return await send();
        }
        catch (S3Exception refusal) when (refusal.RejectsCredentials)
        {
            throw new IOException($"{server} rejects the credentials: {refusal.Message}", refusal);
        }
        catch (S3Exception refusal) when (!refusal.IsTransient)
        {
            throw new InvalidDataException($"{server} returned {refusal.Message}", refusal);
        }
        catch (Exception failure) when (failure is XmlException or FormatException or OverflowException)
        {
            throw new InvalidDataException($"{server} sent an invalid S3 response: {failure.Message}", failure);
        }
        catch (Exception failure) when (failure is S3Exception or HttpRequestException or IOException)
        {
            throw new IOException($"A request to {server} failed ({failure.GetBaseException().Message}).", failure);
        }
    }
}

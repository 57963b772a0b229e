using System.Diagnostics;
using System.Net;
using Cairn.Primitives.SigV4;

namespace Cairn.MemoryLoad;

/// <summary>One client: uploads an object, reads it back, compares every byte, deletes it, and begins again.</summary>
/// <remarks>It sends each body whole before it reads the response, which is the hardest case for a node that refuses the request.</remarks>
internal sealed class LoadClient(int number, HttpClient http, Uri endpoint, SigV4Signer signer, LoadCounts counts)
{
    private const int MaxSize = 64 << 20;

    /// <summary>Each object is a range of these bytes at a random offset, so that no two are alike.</summary>
    private static readonly byte[] Source = CreateSource();

    private readonly Random _random = new(number);
    private readonly byte[] _buffer = new byte[64 << 10];
    private readonly Stopwatch _sinceRequest = new();
    private HttpMethod? _method;

    public int Verified { get; private set; }

    public async Task CreateBucketAsync() => (await SendAsync(HttpMethod.Put, "/load", default, CancellationToken.None))?.Dispose();

    public async Task RunAsync(CancellationToken end)
    {
        for (int round = 0; !end.IsCancellationRequested; round++)
        {
            string path = $"/load/{number}-{round}";
            ReadOnlyMemory<byte> content = Source.AsMemory(_random.Next(MaxSize), DrawSize());
            try
            {
                await RunOnceAsync(path, content, end);
            }
            catch (Exception failure) when (failure is HttpRequestException or IOException or TaskCanceledException)
            {
                counts.AddFailure(
                    $"{_method} {new Uri(endpoint, path)} of {content.Length} bytes, after "
                    + $"{_sinceRequest.Elapsed.TotalSeconds:F1} s: {failure.Message} {failure.InnerException?.Message}");
                await Task.Delay(TimeSpan.FromSeconds(1), CancellationToken.None);
            }
        }
    }

    private static byte[] CreateSource()
    {
        byte[] source = new byte[2 * MaxSize];
        new Random(0).NextBytes(source);
        return source;
    }

    // About 1.7 MiB on average, so that the few large objects have most of the bytes.
    private int DrawSize() => _random.Next(100) switch
    {
        < 45 => _random.Next(16 << 10),
        < 70 => _random.Next(256 << 10),
        < 90 => _random.Next(2 << 20),
        < 99 => _random.Next(16 << 20),
        _ => MaxSize,
    };

    private async Task RunOnceAsync(string path, ReadOnlyMemory<byte> content, CancellationToken end)
    {
        using (HttpResponseMessage? put = await SendAsync(HttpMethod.Put, path, content, end))
        {
            if (put is null)
            {
                return;
            }
        }

        // What was acknowledged is verified even if the time is up.
        counts.AddBytes(content.Length);
        using (HttpResponseMessage? get = await SendAsync(HttpMethod.Get, path, default, CancellationToken.None))
        {
            if (!await IsEqualAsync(await get!.Content.ReadAsStreamAsync(CancellationToken.None), content))
            {
                counts.AddFailure($"{path} has WRONG BYTES");
                return;
            }
        }

        counts.AddBytes(content.Length);
        counts.AddVerified();
        Verified++;
        (await SendAsync(HttpMethod.Delete, path, default, CancellationToken.None))?.Dispose();
    }

    private async Task<bool> IsEqualAsync(Stream body, ReadOnlyMemory<byte> expected)
    {
        int read;
        while ((read = await body.ReadAsync(_buffer)) > 0)
        {
            if (!expected.Span.StartsWith(_buffer.AsSpan(0, read)))
            {
                return false;
            }

            expected = expected[read..];
        }

        return expected.IsEmpty;
    }

    /// <summary>Repeats a request for as long as the node asks to slow down.</summary>
    /// <returns>Null if the time was up first.</returns>
    /// <exception cref="HttpRequestException">Any other error.</exception>
    private async Task<HttpResponseMessage?> SendAsync(HttpMethod method, string path, ReadOnlyMemory<byte> body, CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            _method = method;
            _sinceRequest.Restart();
            using HttpRequestMessage request = new(method, Presign(method, path));
            request.Content = method == HttpMethod.Put ? new ReadOnlyMemoryContent(body) : null;
            HttpResponseMessage response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, CancellationToken.None);
            if (response.IsSuccessStatusCode)
            {
                return response;
            }

            using (response)
            {
                string error = await response.Content.ReadAsStringAsync(CancellationToken.None);
                if (response is not { StatusCode: HttpStatusCode.ServiceUnavailable, Headers.RetryAfter.Delta: { } pause }
                    || !error.Contains("<Code>SlowDown</Code>", StringComparison.Ordinal))
                {
                    throw new HttpRequestException($"{method} got {(int)response.StatusCode}: {error}");
                }

                counts.AddSlowDown();
                await Task.Delay(pause, CancellationToken.None);
            }
        }

        return null;
    }

    private Uri Presign(HttpMethod method, string path)
    {
        SignableRequest request = new()
        {
            Method = method.Method,
            Path = path,
            Headers = new KeyValuePair<string, string>[] { new("host", endpoint.Authority) },
            PayloadHash = "UNSIGNED-PAYLOAD",
        };
        return new Uri(endpoint, $"{path}?{signer.Presign(request, DateTimeOffset.UtcNow, TimeSpan.FromHours(1))}");
    }
}

using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Xml.Linq;
using Cairn.Primitives.SigV4;

namespace Cairn.TestSupport.Replication;

/// <summary>Sends recorded requests to a store, signed anew as MinIO signs them: bodies in signed chunks of 64 KiB.</summary>
public sealed class ReplicationSource(Uri address, SigV4Signer signer) : IDisposable
{
    private const int ChunkSize = 64 << 10;

    private static readonly XNamespace S3 = "http://s3.amazonaws.com/doc/2006-03-01/";

    private readonly HttpClient _client = new() { Timeout = TimeSpan.FromMinutes(2) };
    private readonly SortedDictionary<int, string> _parts = [];
    private string _upload = "";

    /// <summary>Sends a request. What belongs to an upload that was refused is left out, as at the source.</summary>
    /// <returns>Null: left out.</returns>
    public async Task<HttpResponseMessage?> SendAsync(ReplicatedRequest request)
    {
        bool isOfUpload = request.Target.Contains("uploadId=UPLOAD", StringComparison.Ordinal);
        if (isOfUpload && _upload.Length == 0)
        {
            return null;
        }

        string target = request.Target.Replace("UPLOAD", _upload, StringComparison.Ordinal);
        HttpResponseMessage answer = await SendAsync(request.Method, target, request.Headers, BodyOf(request.Body));
        if (request.Target.Contains("?uploads=", StringComparison.Ordinal))
        {
            _parts.Clear();
            _upload = answer.IsSuccessStatusCode
                ? XDocument.Parse(await answer.Content.ReadAsStringAsync()).Root!.Element(S3 + "UploadId")!.Value
                : "";
        }
        else if (isOfUpload && request.Method == "PUT")
        {
            _parts.Add(_parts.Count + 1, answer.Headers.ETag!.Tag);
        }

        return answer;
    }

    /// <summary>Sends any signed request.</summary>
    public async Task<HttpResponseMessage> SendAsync(
        string method, string target, IReadOnlyList<KeyValuePair<string, string>> headers, byte[] body)
    {
        string[] parts = target.Split('?', 2);
        bool isStreamed = body.Length > 0 && method == "PUT";
        string payload = isStreamed ? "STREAMING-AWS4-HMAC-SHA256-PAYLOAD" : "UNSIGNED-PAYLOAD";
        DateTimeOffset now = DateTimeOffset.UtcNow;
        List<KeyValuePair<string, string>> all =
        [
            new("host", address.Authority),
            new("x-amz-date", SigV4Time.Format(now)),
            new("x-amz-content-sha256", payload),
            .. headers,
        ];
        if (isStreamed)
        {
            all.Add(new("x-amz-decoded-content-length", body.Length.ToString(CultureInfo.InvariantCulture)));
        }

        SignedRequest signed = signer.Sign(
            new SignableRequest
            {
                Method = method,
                Path = parts[0],
                Query = parts.Length > 1 ? parts[1] : "",
                Headers = all.ToArray(),
                PayloadHash = payload,
            },
            now);
        var uri = new Uri(
            address.GetLeftPart(UriPartial.Authority) + target,
            new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });
        using var request = new HttpRequestMessage(new HttpMethod(method), uri);
        request.Content = method is "PUT" or "POST" ? new ByteArrayContent(isStreamed ? Frame(body, signed.Chunks) : body) : null;
        request.Headers.TryAddWithoutValidation("Authorization", signed.Authorization);
        foreach ((string name, string value) in all.Skip(1))
        {
            if (!request.Headers.TryAddWithoutValidation(name, value))
            {
                request.Content!.Headers.TryAddWithoutValidation(name, value);
            }
        }

        return await _client.SendAsync(request);
    }

    public void Dispose() => _client.Dispose();

    private byte[] BodyOf(string? text)
    {
        if (text is null)
        {
            return [];
        }

        if (text.EndsWith(" bytes", StringComparison.Ordinal))
        {
            byte[] any = new byte[int.Parse(text.Split(' ')[0], CultureInfo.InvariantCulture)];
            new Random(any.Length).NextBytes(any);
            return any;
        }

        string parts = string.Concat(_parts.Select(part =>
            $"<Part><PartNumber>{part.Key}</PartNumber><ETag>{part.Value.Trim('"')}</ETag></Part>"));
        return Encoding.UTF8.GetBytes(
            text == "PARTS" ? $"<CompleteMultipartUpload xmlns=\"{S3}\">{parts}</CompleteMultipartUpload>" : text + "\n");
    }

    private static byte[] Frame(byte[] body, SigV4ChunkChain chunks)
    {
        using var framed = new MemoryStream();
        for (int start = 0; start <= body.Length; start += ChunkSize)
        {
            ReadOnlySpan<byte> chunk = body.AsSpan(start, Math.Min(ChunkSize, body.Length - start));
            Write(framed, chunk, chunks);
            if (chunk.Length < ChunkSize && chunk.Length > 0)
            {
                Write(framed, default, chunks);
            }
        }

        return framed.ToArray();
    }

    private static void Write(MemoryStream framed, ReadOnlySpan<byte> chunk, SigV4ChunkChain chunks)
    {
        string signature = Encoding.ASCII.GetString(chunks.SignChunk(SHA256.HashData(chunk)));
        framed.Write(Encoding.ASCII.GetBytes($"{chunk.Length:x};chunk-signature={signature}\r\n"));
        framed.Write(chunk);
        framed.Write("\r\n"u8);
    }
}

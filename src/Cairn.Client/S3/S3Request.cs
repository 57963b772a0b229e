using Cairn.Primitives.Codecs;

namespace Cairn.Client.S3;

/// <summary>A request before it is signed. Bucket and key as the user writes them, the query encoded.</summary>
public sealed class S3Request(HttpMethod method, string bucket = "", string key = "")
{
    public HttpMethod Method { get; } = method;

    public string Bucket { get; } = bucket;

    public string Key { get; } = key;

    /// <summary>Percent-encoded, without the question mark.</summary>
    public string Query { get; private set; } = "";

    /// <summary>Headers that are signed besides the usual ones.</summary>
    public List<KeyValuePair<string, string>> Headers { get; } = [];

    /// <summary>Whether the body waits for "100 Continue", so that a refusal arrives as an error and not as a lost connection.</summary>
    public bool ExpectsContinue { get; init; }

    public string? ContentType { get; init; }

    public ReadOnlyMemory<byte> Body { get; init; }

    /// <summary>The MD5 digest of the body of a verified write. If it is set, the signature covers the body through Content-MD5.</summary>
    public byte[]? BodyMd5 { get; set; }

    /// <summary>Takes the place of <see cref="Body"/>; its content is not signed.</summary>
    public Stream? Stream { get; init; }

    public long StreamLength { get; init; }

    /// <summary>Whether a 404 is returned like a success. Where it is the usual response, an exception costs too much.</summary>
    internal bool MayBeMissing { get; init; }

    public S3Request WithHeaders(IEnumerable<KeyValuePair<string, string>> headers)
    {
        Headers.AddRange(headers);
        return this;
    }

    /// <summary>Adds a parameter; null is left out.</summary>
    public S3Request With(string name, string? value)
    {
        if (value is not null)
        {
            string pair = $"{name}={PercentEncoding.Encode(value, keepSlash: false)}";
            Query = Query.Length == 0 ? pair : $"{Query}&{pair}";
        }

        return this;
    }
}

using Cairn.Primitives.Codecs;

namespace Cairn.Client.S3;

/// <summary>A request before it is signed. Bucket and key as the user writes them, the query encoded.</summary>
public sealed class S3Request(HttpMethod method, string bucket = "", string key = "")
{
    /// <summary>The position at which the stream was first read, or null before that.</summary>
    private long? _streamStart;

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

    /// <summary>Takes the place of <see cref="Body"/>; its content is not signed. Sending the request disposes it.</summary>
    public Stream? Stream { get; init; }

    public long StreamLength { get; init; }

    /// <summary>Whether a 404 is returned like a success. Where it is the usual response, an exception costs too much.</summary>
    internal bool MayBeMissing { get; init; }

    /// <summary>Whether this is a GET or HEAD of an object, as opposed to one of the documents that describe it.</summary>
    internal bool ReadsObject => (Method == HttpMethod.Get || Method == HttpMethod.Head)
        && Bucket.Length > 0 && Key.Length > 0
        && !(Has("tagging") || Has("retention") || Has("legal-hold") || Has("acl") || Has("uploadId"));

    internal bool CompletesUpload => Method == HttpMethod.Post && Has("uploadId");

    /// <summary>Whether the server copies or joins data, and may send status 200 before it knows the outcome.</summary>
    internal bool IsLongWork => CompletesUpload || Headers.Exists(static header => header.Key == "x-amz-copy-source");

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

    /// <summary>Returns a GET for bytes of the same version of the object. Both offsets are inclusive.</summary>
    internal S3Request ForRange(long first, long last)
    {
        IEnumerable<string> parameters = Query.Split('&')
            .Where(pair => pair.StartsWith("versionId=", StringComparison.Ordinal));
        return new S3Request(HttpMethod.Get, Bucket, Key) { Query = string.Join('&', parameters) }
            .WithHeaders([.. Headers.Where(header => header.Key != "range"), new("range", $"bytes={first}-{last}")]);
    }

    /// <summary>Returns the stream at the start of the body, also if an earlier attempt has read from it.</summary>
    internal Stream RewindStream()
    {
        if (_streamStart is null)
        {
            _streamStart = Stream!.CanSeek ? Stream.Position : 0;
            return Stream;
        }

        if (!Stream!.CanSeek)
        {
            throw new IOException("The connection was lost, and the body cannot be sent again.");
        }

        Stream.Position = _streamStart.Value;
        return Stream;
    }

    private bool Has(string parameter)
    {
        foreach (Range pair in Query.AsSpan().Split('&'))
        {
            ReadOnlySpan<char> text = Query.AsSpan(pair);
            if (text.StartsWith(parameter, StringComparison.Ordinal) && text[parameter.Length..] is ['=', ..])
            {
                return true;
            }
        }

        return false;
    }
}

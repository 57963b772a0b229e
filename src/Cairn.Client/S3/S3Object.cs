namespace Cairn.Client.S3;

/// <summary>An object being read. Disposing it before the end gives its connection up.</summary>
public sealed class S3Object : IDisposable
{
    private readonly HttpResponseMessage _response;

    internal S3Object(HttpResponseMessage response, Stream content)
    {
        _response = response;
        Content = content;
    }

    public S3ObjectDescription Description => field ??= S3ObjectDescription.From(_response);

    /// <summary>The bytes, in order, once.</summary>
    public Stream Content { get; }

    /// <summary>All headers of the answer as they came, with names in lower case.</summary>
    public Dictionary<string, string> GetHeaders() => _response.Headers.NonValidated.Concat(_response.Content.Headers.NonValidated)
        .ToDictionary(header => header.Key.ToLowerInvariant(), header => header.Value.ToString());

    /// <summary>Returns one header of the response, or null if it is missing.</summary>
    public string? FindHeader(string name) => _response.FindHeader(name);

    public void Dispose()
    {
        Content.Dispose();
        _response.Dispose();
    }
}

using Cairn.Client.S3;

namespace Cairn.Cli.Remote;

/// <summary>The standard headers that S3 stores with an object. Copies and backups preserve them.</summary>
internal static class ContentHeaders
{
    public static readonly string[] Names =
    [
        "cache-control", "content-disposition", "content-encoding", "content-language", "content-type", "expires",
        "x-amz-website-redirect-location",
    ];

    /// <summary>Whether a header is one of <see cref="Names"/> or user metadata.</summary>
    public static bool IsStored(string name) => Names.Contains(name) || name.StartsWith("x-amz-meta-", StringComparison.Ordinal);

    /// <summary>Whether a header is one of those that CopyObject keeps or replaces as a whole.</summary>
    public static bool IsMetadata(string name) => IsStored(name) && name != "x-amz-website-redirect-location";

    /// <summary>Returns the headers that give a copy the metadata and the tags of the original, which has the given key.</summary>
    public static async Task<Dictionary<string, string>> ReadForCopyAsync(
        S3Object original, string key, TagReader tags, CancellationToken cancellationToken)
    {
        Dictionary<string, string> all = original.GetHeaders();
        Dictionary<string, string> kept = all.Where(header => IsStored(header.Key)).ToDictionary();
        if (await tags.ReadAsync(key, version: null, all, cancellationToken) is { } tagging)
        {
            kept["x-amz-tagging"] = tagging;
        }

        return kept;
    }
}

using Cairn.Cli.Output;
using Cairn.Client.S3;

namespace Cairn.Cli.Remote;

/// <summary>Reads the tags of the objects that are copied or saved.</summary>
internal sealed class TagReader(S3Client client, string bucket, Action<string> warn)
{
    private readonly PermissionProbe _probe = new(key => warn(
        $"Tags are skipped where this access key cannot read them, for example on {bucket}/{SafeText.Of(key)}. "
        + "Grant the access key s3:GetObjectTagging and s3:GetObjectVersionTagging."));

    /// <summary>Returns the value of the header x-amz-tagging.</summary>
    public static string Format(IEnumerable<KeyValuePair<string, string>> tags) =>
        string.Join('&', tags.OrderBy(tag => tag.Key, StringComparer.Ordinal)
            .Select(tag => $"{Uri.EscapeDataString(tag.Key)}={Uri.EscapeDataString(tag.Value)}"));

    /// <param name="key">The key of the object.</param>
    /// <param name="version">Its version; null for the current one.</param>
    /// <param name="headers">The headers that the object came with.</param>
    /// <param name="cancellationToken">Ends the request.</param>
    /// <returns>The tags as the header x-amz-tagging has them, in the order of their keys; null if there are none.</returns>
    public async Task<string?> ReadAsync(
        string key, string? version, Dictionary<string, string> headers, CancellationToken cancellationToken)
    {
        if (headers.ContainsKey("x-amz-tagging-count"))
        {
            return Format(await client.ReadTagsAsync(bucket, key, version, cancellationToken));
        }

        await _probe.CheckAsync(key, () => client.ReadTagsAsync(bucket, key, version, cancellationToken));
        return null;
    }
}

using System.Text.Json;

namespace Cairn.Client.Admin;

/// <summary>An access key, without its secret.</summary>
/// <param name="AccessKey">Names it.</param>
/// <param name="User">Whose it is; empty for root.</param>
/// <param name="IsEnabled">Otherwise it cannot sign.</param>
/// <param name="Created">When it was added.</param>
public sealed record KeyReport(string AccessKey, string User, bool IsEnabled, DateTimeOffset Created)
{
    /// <summary>Null: no end.</summary>
    public DateTimeOffset? Expires { get; init; }

    public string? Description { get; init; }

    /// <summary>What the key may do at most; null: as much as its owner.</summary>
    public JsonElement? Policy { get; init; }

    /// <summary>The key's own limit on requests; null if it has none.</summary>
    public long? RequestsPerSecond { get; init; }

    /// <summary>The key's own limit on bandwidth; null if it has none.</summary>
    public long? BytesPerSecond { get; init; }

    /// <summary>The size up to which the key may fill a bucket; null if it has no storage limit.</summary>
    public long? StoredBytes { get; init; }

    /// <summary>True if the key exists only to sign a share link; null otherwise.</summary>
    public bool? IsShareLink { get; init; }
}

using System.Text.Json.Serialization;

namespace Cairn.Client.Admin;

/// <summary>Changes the limits of one account or one access key. A limit that is null stays as it is, and 0 removes it.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record LimitRequest
{
    /// <summary>The 12-digit ID of a tenant account. Set either this or AccessKey.</summary>
    public string? Account { get; init; }

    /// <summary>An access key of any account, other than the store's root credential.</summary>
    public string? AccessKey { get; init; }

    /// <summary>The request rate on all nodes together, up to 1,000,000.</summary>
    public long? RequestsPerSecond { get; init; }

    /// <summary>The bandwidth of uploads, downloads and copies on all nodes together, at least 65,536.</summary>
    public long? BytesPerSecond { get; init; }

    /// <summary>The size of all versions in the account's buckets, or the size up to which the key may fill a bucket.</summary>
    public long? StoredBytes { get; init; }
}

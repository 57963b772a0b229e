namespace Cairn.Client.Admin;

/// <summary>The limits of one account or one access key. A value of 0 means no limit.</summary>
/// <param name="Account">The ID of the account, or of the key's account.</param>
/// <param name="RequestsPerSecond">The request rate on all nodes together.</param>
/// <param name="BytesPerSecond">The bandwidth on all nodes together.</param>
/// <param name="StoredBytes">The size of all versions in the account's buckets, or the size up to which the key may fill a bucket.</param>
public sealed record LimitReport(string Account, long RequestsPerSecond, long BytesPerSecond, long StoredBytes)
{
    /// <summary>Null for the limits of the account itself.</summary>
    public string? AccessKey { get; init; }
}

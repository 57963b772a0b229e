namespace Cairn.Security.Limits;

/// <summary>The stored limits of an account or an access key. A value of 0 means no limit.</summary>
/// <param name="RequestsPerSecond">The request rate on all nodes together.</param>
/// <param name="BytesPerSecond">The bandwidth of uploads, downloads and copies on all nodes together.</param>
/// <param name="StoredBytes">The size of all buckets of an account, or the size up to which an access key may fill a bucket.</param>
public readonly record struct LimitRecord(long RequestsPerSecond, long BytesPerSecond, long StoredBytes);

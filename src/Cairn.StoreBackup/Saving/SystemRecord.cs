using System.Security.Cryptography;

namespace Cairn.StoreBackup.Saving;

/// <summary>An entry of one block. Its content is read only when a worker saves it, which limits memory use.</summary>
/// <param name="Key">The key in the catalog.</param>
/// <param name="Date">The date of the entry, or null to use the time of the run.</param>
/// <param name="ReadAsync">Returns the content, or null if the record has been deleted.</param>
internal sealed record SystemRecord(string Key, DateTimeOffset? Date, Func<CancellationToken, Task<byte[]?>> ReadAsync)
{
    /// <summary>The record has no content although it exists, so the backup keeps its earlier entry.</summary>
    public bool IsUnparsable { get; init; }

    public static string ComputeETag(byte[] content) => Convert.ToHexStringLower(SHA256.HashData(content));
}

namespace Cairn.Tables.Storage;

/// <summary>The bucket that holds all tables: a node's own store, or any S3 server that honours conditions.</summary>
/// <remarks>
/// Consistency: each key is linearizable, and a listing shows every put that succeeded before the listing began.
/// A missing bucket reads as empty; the first put makes it.
/// Failure: every method throws a TableException with Unavailable when the store fails or does not answer within a bounded time.
/// A put or delete that failed may still take effect later.
/// </remarks>
public interface ITableStore
{
    string Bucket { get; }

    /// <summary>Reads a small object whole; null if it does not exist.</summary>
    Task<StoredObject?> ReadAsync(string key, CancellationToken cancellationToken);

    /// <summary>Copies a range of an object; false if the object does not exist.</summary>
    Task<bool> CopyToAsync(string key, long offset, long length, Stream destination, CancellationToken cancellationToken);

    /// <summary>Copies ranges of an object to the same positions of a stream that can seek; false if the object does not exist.</summary>
    async Task<bool> CopyRangesAsync(string key, IReadOnlyList<ByteRange> ranges, Stream destination, CancellationToken cancellationToken)
    {
        foreach (ByteRange range in ranges)
        {
            destination.Position = range.Offset;
            if (!await CopyToAsync(key, range.Offset, range.Length, destination, cancellationToken))
            {
                return false;
            }

            range.CheckCopied(key, destination);
        }

        return true;
    }

    /// <summary>Puts a small object. It is durable on return.</summary>
    /// <returns>Its ETag; null if the condition does not hold, which includes an ETag that is asked of a missing object.</returns>
    Task<string?> PutAsync(string key, ReadOnlyMemory<byte> content, PutCondition condition, CancellationToken cancellationToken);

    /// <summary>Puts an object of up to 5 GiB from a stream that can seek. It is durable on return.</summary>
    Task UploadAsync(string key, Stream content, CancellationToken cancellationToken);

    /// <summary>Uploads a file that adds no rows. Only a node's own store can exempt it from the bucket's quota.</summary>
    Task UploadBeyondQuotaAsync(string key, Stream content, CancellationToken cancellationToken) =>
        UploadAsync(key, content, cancellationToken);

    /// <summary>Lists one page of the keys with a prefix that follow a key (empty: from the first), in ordinal order.</summary>
    Task<StorePage> ListAsync(string prefix, string after, CancellationToken cancellationToken);

    /// <summary>Deletes an object. A missing object is a success.</summary>
    Task DeleteAsync(string key, CancellationToken cancellationToken);
}

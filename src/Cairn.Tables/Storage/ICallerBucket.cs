namespace Cairn.Tables.Storage;

/// <summary>Any bucket of the store, used with one caller's S3 permissions. A missing bucket reads as empty.</summary>
/// <remarks>
/// Failure: a TableException with Forbidden if an action is not allowed, and with Unavailable if the store fails.
/// Concurrency: any thread, until the request ends.
/// </remarks>
public interface ICallerBucket
{
    bool MayList(string prefix);

    /// <summary>Whether the policies allow reading a key without regard to the object's tags and ACL.</summary>
    bool MayRead(string key);

    /// <summary>As <see cref="ITableStore.ListAsync"/>.</summary>
    Task<StorePage> ListAsync(string prefix, string after, CancellationToken cancellationToken);

    /// <summary>Authorizes a read of a key's current version. Returns null if there is none and the caller may know that.</summary>
    Task<SourceObject?> FindAsync(string key, CancellationToken cancellationToken);

    /// <summary>Stores a seekable stream as the caller's own PutObject would. The object is durable on return.</summary>
    Task PutAsync(string key, string contentType, Stream content, CancellationToken cancellationToken);
}

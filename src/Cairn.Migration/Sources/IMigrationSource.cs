using Cairn.Primitives.Codecs;

namespace Cairn.Migration.Sources;

/// <summary>A store that a migration reads and never changes.</summary>
/// <remarks>
/// Concurrency: several versions are read at once, while the listing that returned them continues.
/// Failure: an <see cref="InvalidDataException"/> means that one item cannot be read, and its message goes into the report. An
/// <see cref="IOException"/> is retried first. From a listing, the former skips the bucket and the latter ends the run.
/// </remarks>
public interface IMigrationSource
{
    /// <summary>Reads everything except the objects.</summary>
    Task<SourceCatalog> ReadCatalogAsync(CancellationToken cancellationToken);

    /// <summary>Lists each key of a bucket once, in <see cref="Utf8Order"/>. A migration lists each bucket three times.</summary>
    IAsyncEnumerable<SourceKey> ListKeysAsync(string bucket, CancellationToken cancellationToken);

    /// <summary>Lists the keys that have a prefix. Only a source that can change needs to do that quickly.</summary>
    IAsyncEnumerable<SourceKey> ListKeysAsync(string bucket, string prefix, CancellationToken cancellationToken) =>
        ListKeysAsync(bucket, cancellationToken).Where(key => key.Key.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>Reads the current version of a small object. Returns null if there is none, or if the source cannot change.</summary>
    Task<byte[]?> FindContentAsync(string bucket, string key, CancellationToken cancellationToken) => Task.FromResult<byte[]?>(null);

    /// <summary>Lists one key again. A source that cannot change returns <paramref name="listed"/>.</summary>
    Task<SourceKey> RefreshAsync(string bucket, SourceKey listed, CancellationToken cancellationToken);
}

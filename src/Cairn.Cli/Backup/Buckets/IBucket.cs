using Cairn.Client.Admin;
using Cairn.Client.S3;

namespace Cairn.Cli.Backup.Buckets;

/// <summary>A bucket of a store, as backup and restore use it. This is the seam at which tests replace the store.</summary>
/// <remarks>
/// Failure: a <see cref="RefusedException"/> concerns one version. Anything else ends the command.
/// </remarks>
internal interface IBucket
{
    string Name { get; }

    Task<bool> ExistsAsync(CancellationToken cancellationToken);

    Task CreateAsync(CancellationToken cancellationToken);

    Task<DateTimeOffset> ReadCreationAsync(CancellationToken cancellationToken);

    /// <summary>The documents of all settings that somebody has made.</summary>
    Task<Dictionary<string, string>> ReadSettingsAsync(CancellationToken cancellationToken);

    /// <summary>A null document removes the setting. A refusal is passed on as the client's own exception.</summary>
    Task PutSettingAsync(string name, string? document, CancellationToken cancellationToken);

    /// <summary>By key, and the newest version of each key first. Where few entries are wanted, the first page is small.</summary>
    IAsyncEnumerable<S3ListedVersion> ListAsync(string prefix, bool isFewWanted, CancellationToken cancellationToken);

    /// <summary>Lists the keys whose current version is not a delete marker.</summary>
    async Task<string[]> ListCurrentKeysAsync(string prefix, CancellationToken cancellationToken) =>
        await ListAsync(prefix, isFewWanted: false, cancellationToken)
            .DistinctBy(version => version.Key)
            .Where(version => !version.IsDeleteMarker)
            .Select(version => version.Key)
            .ToArrayAsync(cancellationToken);

    /// <summary>Reads a version, and hands its content to a function block by block, if there is one.</summary>
    /// <returns>
    /// The headers that would recreate it, or null if it was removed or replaced since it was listed. If the content
    /// was verified with a checksum, they include <see cref="SavedChecksum.Entry"/>, which a put accepts.
    /// </returns>
    Task<Dictionary<string, string>?> ReadAsync(
        S3ListedVersion version, Func<ReadOnlyMemory<byte>, Task>? takeBlock, CancellationToken cancellationToken);

    /// <summary>Reads the current version of a small object. Returns null if there is none.</summary>
    Task<byte[]?> FindContentAsync(string key, CancellationToken cancellationToken);

    /// <summary>Writes an object. If the blocks fail, nothing is written.</summary>
    Task PutAsync(
        string key, Dictionary<string, string> headers, long size, IAsyncEnumerable<byte[]> blocks, CancellationToken cancellationToken);

    Task DeleteAsync(string key, CancellationToken cancellationToken);

    /// <returns>The follower's position; null if the store offers no change log.</returns>
    Task<long?> TryFollowAsync(string follower, CancellationToken cancellationToken);

    /// <returns>Null if the log cannot tell everything behind the position.</returns>
    Task<ChangesReport?> TryReadChangesAsync(string follower, long position, CancellationToken cancellationToken);

    Task ConfirmAsync(string follower, long position, CancellationToken cancellationToken);

    Task EndFollowingAsync(string follower, CancellationToken cancellationToken);
}

using Cairn.Backup.Format;
using Cairn.Client.Copying;
using Cairn.Client.S3;
using Cairn.Primitives.Codecs;

namespace Cairn.Cli.Backup;

/// <summary>What the backup and the bucket have under one key, each with the oldest version first.</summary>
internal sealed record KeyPair(string Key, SavedVersion[] Saved, S3ListedVersion[] Listed)
{
    /// <summary>Merges a catalog with a listing of versions.</summary>
    public static IAsyncEnumerable<KeyPair> JoinAsync(
        IAsyncEnumerable<KeyHistory> histories, IAsyncEnumerable<S3ListedVersion> listing, CancellationToken cancellationToken)
    {
        IAsyncEnumerable<List<S3ListedVersion>> keys = ListingMerge.GroupAsync(listing, version => version.Key, cancellationToken);
        return ListingMerge.PairAsync(histories, history => history.Key, keys, versions => versions[0].Key, cancellationToken)
            .Select(pair => new KeyPair(pair.Left?.Key ?? pair.Right![0].Key, pair.Left?.Versions ?? [], OldestFirst(pair.Right ?? [])));
    }

    public static VersionFacts FactsOf(SavedVersion saved) => new(saved.Modified, saved.Size, saved.ETag);

    public static VersionFacts FactsOf(S3ListedVersion listed) => new(listed.ModifiedAt, listed.Size, listed.ETag);

    /// <summary>Reverses the listing of a key. A version that is replaced between two pages may be listed twice.</summary>
    public static S3ListedVersion[] OldestFirst(IEnumerable<S3ListedVersion> listed) =>
        [.. listed.DistinctBy(version => version.Id).Reverse()];
}

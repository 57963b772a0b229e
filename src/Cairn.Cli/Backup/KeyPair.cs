using System.Runtime.CompilerServices;
using Cairn.Backup;
using Cairn.Backup.Format;
using Cairn.Client.S3;
using Cairn.Primitives.Codecs;

namespace Cairn.Cli.Backup;

/// <summary>What the backup and the bucket have under one key, each with the oldest version first.</summary>
internal sealed record KeyPair(string Key, SavedVersion[] Saved, S3ListedVersion[] Listed)
{
    /// <summary>Walks a catalogue and a listing side by side.</summary>
    public static async IAsyncEnumerable<KeyPair> JoinAsync(
        IAsyncEnumerable<KeyHistory> histories,
        IAsyncEnumerable<S3ListedVersion> listing,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using IAsyncEnumerator<KeyHistory> saved = histories.GetAsyncEnumerator(cancellationToken);
        await using IAsyncEnumerator<S3ListedVersion> listed = listing.GetAsyncEnumerator(cancellationToken);
        bool hasSaved = await saved.MoveNextAsync();
        bool hasListed = await listed.MoveNextAsync();
        while (hasSaved || hasListed)
        {
            bool isSaved = hasSaved && (!hasListed || KeyOrder.Compare(saved.Current.Key, listed.Current.Key) <= 0);
            string key = isSaved ? saved.Current.Key : listed.Current.Key;
            List<S3ListedVersion> versions = [];
            for (; hasListed && listed.Current.Key == key; hasListed = await listed.MoveNextAsync())
            {
                versions.Add(listed.Current);
            }

            if (hasListed && KeyOrder.Compare(listed.Current.Key, key) < 0)
            {
                throw new BackupException("The store does not list its keys in order, so it cannot be compared with a backup.");
            }

            yield return new KeyPair(key, isSaved ? saved.Current.Versions : [], OldestFirst(versions));
            hasSaved = isSaved ? await saved.MoveNextAsync() : hasSaved;
        }
    }

    /// <summary>Turns the listing of a key round. A version that is replaced between two pages may be listed twice.</summary>
    public static S3ListedVersion[] OldestFirst(IEnumerable<S3ListedVersion> listed) =>
        [.. listed.DistinctBy(version => version.Id).Reverse()];
}

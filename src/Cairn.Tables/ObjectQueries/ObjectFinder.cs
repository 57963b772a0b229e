using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.Storage;

namespace Cairn.Tables.ObjectQueries;

/// <summary>Finds the objects that one statement reads, with the caller's S3 permissions.</summary>
/// <remarks>
/// Invariants: a statement fails if it needs an object that the caller may not read, because omitting the object would falsify the
/// result. All references to a key see the same version. Only one page of a listing is in memory at a time.
/// Concurrency: one call at a time.
/// </remarks>
internal sealed class ObjectFinder(TableAccess access)
{
    // Each glob costs a listing.
    private const int MaxGlobs = 64;

    // Cursors and views store the keys. This allows the maximum number of objects if their keys average 200 characters.
    private const int MaxKeyCharacters = 200 * TableLimits.StatementObjects;

    private const string LastCharacter = "\U0010FFFF";
    private const string Remedy = "Use a longer prefix before the first wildcard, or a condition on a partition column.";

    private readonly Dictionary<string, (ICallerBucket Store, BucketReads Reads)> _buckets = [];
    private readonly Dictionary<Location, SourceObject?> _objects = [];
    private int _globs;
    private int _listed;
    private int _chosen;
    private int _keyCharacters;

    public IReadOnlyList<BucketReads> Reads => [.. _buckets.Values.Select(bucket => bucket.Reads)];

    public async Task<ObjectScan> FindAsync(ObjectReference reference, CancellationToken cancellationToken)
    {
        HivePartitions partitions = new(reference);
        List<Location> chosen = [];
        Location? first = null;
        foreach (string address in reference.Addresses)
        {
            KeyPattern pattern = KeyPattern.Parse(address);
            if (!_buckets.ContainsKey(pattern.Bucket))
            {
                _buckets[pattern.Bucket] = (await access.OpenBucketAsync(pattern.Bucket), new BucketReads(pattern.Bucket, [], []));
            }

            if (pattern.IsExact)
            {
                Take(pattern.Prefix);
            }
            else if (!await ListAsync(pattern, partitions, Take, cancellationToken))
            {
                throw new TableException(TableError.NotFound, $"No object matches {address}. * does not match a slash, but ** does.");
            }

            void Take(string key)
            {
                Location location = new(pattern.Bucket, key) { IsListed = !pattern.IsExact };
                first ??= location;
                partitions.Add(key);
                if (!partitions.Excludes(key))
                {
                    Count(key);
                    chosen.Add(location);
                }
            }
        }

        if (chosen.Count == 0)
        {
            // The statement still needs columns. Its own filters remove the rows of this object.
            chosen.Add(first!);
            reference = reference with { MaxRows = 0 };
        }

        List<SourceObject> objects = await AuthorizeAsync(chosen, cancellationToken);
        List<KeyColumn> columns = partitions.GetColumns(chosen.Select(location => location.Key));
        if (reference.Options.HasFilename)
        {
            columns.Add(new KeyColumn("filename", "VARCHAR", [.. objects.Select(item => item.Address)]));
        }

        return new ObjectScan(reference, objects, columns);
    }

    /// <summary>Returns the position after a key or, if the key is below a prefix that is not needed, after that whole prefix.</summary>
    private static string SkipAhead(string key, KeyPattern pattern, HivePartitions? partitions)
    {
        for (int end = key.IndexOf('/') + 1, depth = 1; end > 0; end = key.IndexOf('/', end) + 1, depth++)
        {
            if (depth > pattern.MaxDepth || partitions?.Excludes(key[..end]) == true)
            {
                string after = key[..end] + LastCharacter;
                return key.StartsWith(after, StringComparison.Ordinal) ? key : after;
            }
        }

        return key;
    }

    private void Count(string key)
    {
        _keyCharacters += key.Length;
        if (++_chosen > TableLimits.StatementObjects || _keyCharacters > MaxKeyCharacters)
        {
            throw TableException.Invalid($"A statement can read at most {TableLimits.StatementObjects} objects, "
                + $"whose keys must not exceed {MaxKeyCharacters} characters in total. {Remedy}");
        }
    }

    /// <returns>Whether any key matches.</returns>
    private async Task<bool> ListAsync(
        KeyPattern pattern, HivePartitions partitions, Action<string> take, CancellationToken cancellationToken)
    {
        if (++_globs > MaxGlobs)
        {
            throw TableException.Invalid($"A statement can contain at most {MaxGlobs} globs.");
        }

        (ICallerBucket bucket, BucketReads reads) = _buckets[pattern.Bucket];
        reads.Prefixes.Add(pattern.Prefix);
        bool hasMatch = false;
        for (string after = ""; ;)
        {
            StorePage page = await bucket.ListAsync(pattern.Prefix, after, cancellationToken);
            _listed += page.Objects.Count;
            if (_listed > TableLimits.StatementListedKeys)
            {
                throw TableException.Invalid($"The globs of a statement can list at most {TableLimits.StatementListedKeys} keys. {Remedy}");
            }

            // Empty objects, such as directory markers and _SUCCESS, have no rows.
            foreach (ListedObject item in page.Objects.Where(item => item.SizeBytes > 0 && pattern.Matches(item.Key)))
            {
                hasMatch = true;
                take(item.Key);
            }

            if (!page.HasMore || page.Objects.Count == 0)
            {
                return hasMatch;
            }

            after = SkipAhead(page.Objects[^1].Key, pattern, hasMatch ? partitions : null);
        }
    }

    private async Task<List<SourceObject>> AuthorizeAsync(List<Location> chosen, CancellationToken cancellationToken)
    {
        Location[] fresh = [.. chosen.Except(_objects.Keys)];
        List<SourceObject?> found =
            await StoreCalls.MapAsync(fresh, location => _buckets[location.Bucket].Store.FindAsync(location.Key, cancellationToken));
        foreach ((Location location, SourceObject? item) in fresh.Zip(found))
        {
            _objects[location] = item;
            _buckets[location.Bucket].Reads.Keys.Add(location.Key);
        }

        return chosen.ConvertAll(location => _objects[location] ?? throw location.Missing());
    }

    private sealed record Location(string Bucket, string Key)
    {
        public bool IsListed { get; init; }

        public bool Equals(Location? other) => (Bucket, Key) == (other?.Bucket, other?.Key);

        public override int GetHashCode() => StringComparer.Ordinal.GetHashCode(Key);

        /// <summary>If an object is deleted after the listing, the statement is planned again.</summary>
        public Exception Missing() => IsListed
            ? new FileGoneException($"{ObjectReference.Scheme}{Bucket}/{Key}")
            : new TableException(TableError.NotFound, $"There is no object {ObjectReference.Scheme}{Bucket}/{Key}.");
    }
}

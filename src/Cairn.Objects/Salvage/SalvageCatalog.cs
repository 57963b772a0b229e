using System.Text;
using Cairn.Drives.Index;
using Cairn.Drives.Mounting;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Layout;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Salvage;

/// <summary>Lists the buckets and keys that any set of drives holds, without a quorum.</summary>
/// <remarks>
/// Invariant: it merges the sorted indexes of the drives, so its memory does not grow with the number of keys.
/// Concurrency: one listing at a time. Its thread waits for the devices.
/// See: docs/operate/salvage.md.
/// </remarks>
public sealed class SalvageCatalog
{
    private readonly SalvageLayout _layout;
    private readonly Dictionary<BucketId, SalvagedBucket> _buckets = [];

    private SalvageCatalog(SalvageLayout layout) => _layout = layout;

    /// <summary>The buckets that have a record, and those that a listing of keys has met so far.</summary>
    public IEnumerable<SalvagedBucket> Buckets => _buckets.Values.Where(IsVisible);

    /// <summary>Whether the newest layout is readable, and has only one drive.</summary>
    public bool HasOneDrive => _layout.HasOneDrive;

    /// <summary>Whether none of the drives has a readable layout.</summary>
    public bool IsLayoutLost => _layout.IsLost;

    /// <exception cref="InvalidDataException">The drives belong to different stores.</exception>
    public static async Task<SalvageCatalog> OpenAsync(
        IReadOnlyList<SalvageDrive> drives, CancellationToken cancellationToken)
    {
        SalvageCatalog catalog = new(await SalvageLayout.ReadAsync(drives, cancellationToken));
        foreach ((RegisterKey key, HashSet<SalvageDrive> listers, _) in catalog.Merge([(byte)RegisterSpace.Buckets]))
        {
            SalvageRegister register = new(catalog._layout, key);
            await register.LoadAsync(listers);
            List<JudgedValue> values = await register.ListValuesAsync().ToListAsync(cancellationToken);
            values.ForEach(value => catalog.AddBucket(key, value, isNewest: value == values[^1]));
        }

        return catalog;
    }

    /// <summary>Returns what users call a register.</summary>
    public string Describe(RegisterKey key) =>
        RegisterSpaces.Find(key.Space)?.Describe(_buckets.GetValueOrDefault(key.Bucket)?.Name ?? $"bucket-{key.Bucket}", key.Name)
        ?? Convert.ToHexString(key.Encoded.Span);

    /// <summary>Translates lost ranges of an index into buckets and keys. It leaves out the ranges of single keys.</summary>
    public IReadOnlyList<LostKeys> Describe(IEnumerable<IndexRange> ranges)
    {
        (BucketId, string)[] buckets = [.. _buckets.Select(bucket => (bucket.Key, bucket.Value.Name))];
        return [.. ranges.Where(range => !IsOneKey(range)).SelectMany(range => LostKeys.Split(range, buckets)).Distinct()];

        static bool IsOneKey(IndexRange range) => range.Upper.Span is [.. var key, 0] && key.SequenceEqual(range.Lower.Span);
    }

    /// <summary>Whether the newest layout says that the drive was replaced or drained.</summary>
    public bool HasLeft(SalvageDrive drive) => _layout.HasLeft(drive);

    /// <summary>Whether another drive remembers a later state of the drive.</summary>
    public bool IsAccused(SalvageDrive drive) => _layout.Accusers.Contains(drive);

    /// <summary>Lists the drives that have run in another copy of the store than the given one.</summary>
    public IEnumerable<SalvageDrive> ListRivals(SalvageDrive drive) => _layout.Rivals[drive];

    /// <summary>Counts the partitions in which an acknowledged write may have missed all complete drives.</summary>
    /// <remarks>Call it after listing the keys, which may find damage.</remarks>
    public int CountUncoveredPartitions() => Enumerable.Range(0, StoreLayout.PartitionCount)
        .Count(partition => !_layout.HasReadQuorum(_layout.Drives, partition));

    /// <summary>Lists the keys of all buckets, and then the last readable states of lost versions.</summary>
    public IEnumerable<SalvagedKey> ListKeys()
    {
        var registers = Merge([(byte)RegisterSpace.Objects]).Concat(Merge([(byte)RegisterSpace.Fallbacks]));
        foreach ((RegisterKey key, HashSet<SalvageDrive> listers, bool isPrefix) in registers)
        {
            if (!_buckets.TryGetValue(key.Bucket, out SalvagedBucket? bucket))
            {
                bucket = new SalvagedBucket($"bucket-{key.Bucket}", FindDoubt(key.Bucket, isReplaced: false));
                _buckets[key.Bucket] = bucket;
            }

            if (IsVisible(bucket))
            {
                yield return new SalvagedKey(bucket, new SalvageRegister(_layout, key), listers)
                {
                    HasKeysBelow = isPrefix && Merge([.. key.Encoded.Span, (byte)'/']).Any(),
                };
            }
        }
    }

    private static bool IsVisible(SalvagedBucket bucket) => bucket.Name != BucketCatalog.SitesBucket;

    private void AddBucket(RegisterKey key, JudgedValue value, bool isNewest)
    {
        try
        {
            BucketRecord record = BucketRecordCodec.Decode(value.Entry.Body.Span);
            string? doubt = value.Standing == VersionStanding.Current
                ? null
                : FindDoubt(record.Id, isReplaced: value.Standing == VersionStanding.Deleted || !isNewest);
            _buckets[record.Id] = new SalvagedBucket(Encoding.UTF8.GetString(key.Name.Span), doubt)
            {
                HasRecord = true,
                IsVersioned = record.Versioning != BucketVersioning.Off,
            };
        }
        catch (RecordFormatException)
        {
            // Its objects are listed under the bucket's ID.
        }
    }

    // Drives keep a deleted bucket closed forever, even after its tombstone is purged.
    private string? FindDoubt(BucketId bucket, bool isReplaced) =>
        isReplaced || _layout.Drives.Any(drive => drive.Index?.IsBucketClosed(bucket) == true)
            ? "Its bucket seems to have been deleted."
            : null;

    /// <summary>
    /// Lists each register with the drives that hold it, and whether the next key begins with its key.
    /// </summary>
    private IEnumerable<(RegisterKey Key, HashSet<SalvageDrive> Listers, bool IsPrefix)> Merge(byte[] prefix)
    {
        List<(SalvageDrive Drive, IEnumerator<RegisterKey> Keys)> lists =
        [
            .. from drive in _layout.Drives
               from keys in drive.Index?.ListRegisters(prefix) ?? []
               select (drive, keys.GetEnumerator()),
        ];
        PriorityQueue<(SalvageDrive Drive, IEnumerator<RegisterKey> Keys), RegisterKey> queue = new();
        try
        {
            lists.ForEach(Advance);
            while (queue.TryPeek(out _, out RegisterKey key))
            {
                HashSet<SalvageDrive> listers = [];
                RegisterKey next;
                while (queue.TryPeek(out _, out next) && next == key)
                {
                    listers.Add(queue.Peek().Drive);
                    Advance(queue.Dequeue());
                }

                yield return (key, listers, next.Encoded.Span.StartsWith(key.Encoded.Span));
            }
        }
        finally
        {
            lists.ForEach(list => list.Keys.Dispose());
        }

        void Advance((SalvageDrive Drive, IEnumerator<RegisterKey> Keys) list)
        {
            if (list.Keys.MoveNext())
            {
                queue.Enqueue(list, list.Keys.Current);
            }
        }
    }
}

using Cairn.Cli.Bench;
using Cairn.Drives.Format;
using Cairn.Drives.Index;
using Cairn.Drives.Index.Packs;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Mounting;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives;
using Cairn.Primitives.Ids;

namespace Cairn.Benchmarks.Http;

/// <summary>Multiplies the small objects on a stopped drive by writing index rows and packs, which is far faster than PUTs.</summary>
/// <remarks>
/// A clone has its own key, data id and shard. The rest comes from an object in the same partition, so each drive holds
/// the shard that the layout expects. The last tenth is written in a second pass over the keys, so that table files
/// overlap as they do after PUTs. The change log does not report the clones.
/// </remarks>
internal sealed class ObjectClones
{
    public const string Prefix = "fill/";
    public const int Folders = 1_000;

    /// <summary>With this many originals, every partition has one.</summary>
    public const int Originals = 20_000;

    private const int BatchRows = 2_000;

    private readonly BenchKeys _keys = new(Prefix, Folders);
    private readonly Dictionary<int, (RegisterHead Head, ShardRow Shard)> _originals = [];
    private readonly List<IndexChange> _changes = [];
    private readonly RocksDbHandle _index;
    private readonly WriteBatchEncoder _encoder;
    private readonly PackStore _packs;
    private readonly PackWriter _packWriter;
    private readonly BucketId _bucket;
    private ulong _lastData;

    private ObjectClones(RocksDbHandle index, PackStore packs, BucketId bucket)
    {
        _index = index;
        _packs = packs;
        _packWriter = new PackWriter(packs, index.FindShard, new RocksDbSizes().PackBytes);
        _bucket = bucket;
        _encoder = new WriteBatchEncoder(index.FamilyIds());
    }

    /// <summary>Adds objects to the <see cref="Originals"/> that <c>cairn bench</c> wrote, up to the given total.</summary>
    public static async Task FillAsync(string drive, int total)
    {
        BucketId bucket = await FindBucketAsync(drive);
        using RocksDbEnvironment environment = new();
        RocksDbSettings settings = new() { Environment = environment, Path = Path.Combine(drive, DriveFolders.Index) };
        RocksDbHandle index = RocksDbHandle.Open(settings, static unused => unused.Close());
        try
        {
            using PackStore packs = PackStore.Open(settings.Path, ListPacks(index), isReadOnly: false, maxOpen: 16);
            ObjectClones clones = new(index, packs, bucket);
            clones.ReadOriginals();
            int lastTenth = Math.Max(Originals, total / 10 * 9);
            clones.Write(Originals, lastTenth);
            clones.Write(lastTenth, total);
            index.Flush();
        }
        finally
        {
            index.BeginClose();
        }
    }

    private static async Task<BucketId> FindBucketAsync(string path)
    {
        await using OfflineDrive drive = await OfflineDrive.OpenAsync(path);
        const byte Space = (byte)RegisterSpace.Objects;
        using IIndexCursor objects = drive.Index.OpenCursor(IndexFamily.Heads, [Space], [Space + 1]);
        Check.Invariant(objects.MoveNext());
        return RegisterKey.FromEncoded(objects.Key.ToArray()).Bucket;
    }

    private static IEnumerable<(long Number, long Length, long Live)> ListPacks(RocksDbHandle index)
    {
        using RocksDbCursor rows = new(index, null, IndexFamily.Shards, PackRow.Lower, PackRow.Upper);
        while (rows.MoveNext())
        {
            (long length, long live) = PackRow.Decode(rows.Key, rows.Value.ToArray());
            yield return (PackRow.PackOf(rows.Key), length, live);
        }
    }

    private RegisterKey KeyOf(int number)
    {
        Span<byte> name = stackalloc byte[64];
        return RegisterKey.Of(RegisterSpace.Objects, _bucket, name[.._keys.Write(number, name)]);
    }

    private void ReadOriginals()
    {
        for (int number = 0; number < Originals; number++)
        {
            ReadOnlySpan<byte> key = KeyOf(number).Encoded.Span;
            _index.TryGet(IndexFamily.Heads, key, BlockUse.Kept, out byte[]? row);
            RegisterHead head = RegisterHead.Decode(key, row);
            byte[] shardKey = ShardRow.Key(head.Entries.Single().Value.Data.Single());
            byte[]? stored = _index.FindShard(shardKey);
            byte[]? shard = PackPlace.TryDecode(stored, out PackPlace place) ? _packs.TryRead(place) : stored;
            _originals.TryAdd(PartitionFilter.PartitionOf(key), (head, ShardRow.Decode(shardKey, shard)));
        }
    }

    // Rows in key order spare RocksDB most of its compactions.
    private void Write(int first, int end)
    {
        foreach (int start in Enumerable.Range(first, Folders).OrderBy(number => number % Folders))
        {
            for (int number = start; number < end; number += Folders)
            {
                Add(KeyOf(number));
                if (_changes.Count >= BatchRows || number + Folders >= end)
                {
                    _packWriter.Stow(_changes, mayReplace: false);
                    _index.Write(_encoder.Encode(_changes).Span);
                    _changes.Clear();
                }
            }
        }
    }

    private void Add(RegisterKey key)
    {
        (RegisterHead head, ShardRow shard) = _originals[PartitionFilter.PartitionOf(key.Encoded.Span)];
        StoredEntry entry = head.Entries[0];
        DataId data = new(++_lastData, entry.Value.Data[0].Random);
        byte[] shardKey = ShardRow.Key(data);
        byte[] shardRow = (shard with { Referrers = [new(key, entry.Slot)] }).Encode(shardKey);

        // A drive serves a shard only if the head has the checksum of its row, which covers the key and the data ID.
        entry = entry with
        {
            Value = EntryValue.Of(entry.ToRegisterEntry() with { Data = [data] }),
            Proofs = entry.Proofs.With(0, new InlineProof(entry.Value.ShardIndex, ShardRow.SealOf(shardRow))),
        };
        Put(IndexFamily.Heads, key.Encoded, (head with { Entries = [entry] }).Encode(key.Encoded.Span));
        Put(IndexFamily.Shards, shardKey, shardRow);
    }

    private void Put(IndexFamily family, ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value) =>
        _changes.Add(new IndexChange(family, key, value, false));
}

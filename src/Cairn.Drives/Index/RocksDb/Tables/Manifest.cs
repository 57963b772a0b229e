using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Cairn.Drives.Os;
using Cairn.Primitives.Codecs;

namespace Cairn.Drives.Index.RocksDb.Tables;

/// <summary>What the readable records of one of RocksDB's MANIFEST files say about the tables.</summary>
/// <remarks>
/// Layout: a MANIFEST begins with the tables of each family, and continues with one record for each flush and each
/// compaction. The families' IDs equal their numbers, because RocksDB creates them in that order.
/// Failure: the methods throw DriveIoException if a file cannot be opened.
/// See: "MANIFEST" in RocksDB's wiki, and its version_edit.cc for the tags.
/// </remarks>
internal sealed class Manifest
{
    public const string Prefix = "MANIFEST-";

    private const long EndOfTableFields = 1;
    private const long UniqueIdField = 12;

    private readonly HashSet<long> _deleted = [];
    private readonly HashSet<IndexFamily> _familiesAtStart = [];
    private readonly Dictionary<IndexFamily, long> _maxSequences = [];
    private long? _firstNewNumber;
    private bool _isStartDamaged;
    private bool _continuesAfterDamage;

    private enum Tag : long
    {
        Comparator = 1,
        LogNumber = 2,
        NextFileNumber = 3,
        LastSequence = 4,
        DeletedTable = 6,
        PreviousLogNumber = 9,
        MinLogNumber = 10,
        NewTable = 103,
        Family = 200,
        NewFamily = 201,
        MaxFamily = 203,
        AtomicGroup = 300,

        // The fields from here on begin with their length, so that older releases can skip them.
        Skippable = 1 << 13,
    }

    /// <summary>The tables that were added and not deleted.</summary>
    public Dictionary<long, ListedTable> Tables { get; } = [];

    /// <summary>Whether some bytes are unreadable. A file that ends after an earlier record does not show that.</summary>
    public bool IsDamaged { get; private set; }

    /// <summary>Whether an intact record follows unreadable bytes, which no crash explains.</summary>
    public bool HasGap { get; private set; }

    /// <summary>Whether at most the last records are lost, so that the others describe a state that the index once had.</summary>
    public bool IsPrefix => _firstNewNumber is not null && !_continuesAfterDamage;

    /// <summary>The names of the folder's MANIFEST files, the oldest first.</summary>
    public static string[] List(string folder) => OsFault.Guard<string[]>(() =>
    [
        .. from file in new DirectoryInfo(folder).GetFiles(Prefix + "*")
           where long.TryParse(file.Name.AsSpan(Prefix.Length), NumberStyles.None, null, out _)
           orderby file.Name.Length, file.Name
           select file.Name,
    ]);

    /// <summary>The name in the file CURRENT, or null if that file is missing.</summary>
    public static string? ReadCurrentName(string folder) => Path.Combine(folder, "CURRENT") is var path && PathStatus.IsFile(path)
        ? Encoding.UTF8.GetString(DamagedFile.Read(path)).Trim()
        : null;

    public static Manifest Read(string path)
    {
        Manifest manifest = new();
        bool hasSkipped = false;
        foreach (byte[]? record in ManifestRecords.List(DamagedFile.Read(path)))
        {
            manifest.HasGap |= hasSkipped;
            manifest._continuesAfterDamage |= manifest.IsDamaged;
            hasSkipped = record is null;
            if (record is null || !manifest.TryApply(record))
            {
                manifest.IsDamaged = true;
                manifest._isStartDamaged |= manifest._firstNewNumber is null;
            }
        }

        return manifest;
    }

    /// <summary>Whether a lost record may have added a table. All other unlisted tables are obsolete.</summary>
    public bool MayOmit(long number, IndexFamily? family) =>
        !Tables.ContainsKey(number)
        && !_deleted.Contains(number)
        && (!(number < _firstNewNumber) || (_isStartDamaged && !(family is { } known && _familiesAtStart.Contains(known))));

    /// <summary>The highest sequence number in any table of a family that the MANIFEST mentions.</summary>
    public long GetMaxSequence(IndexFamily family) => _maxSequences.GetValueOrDefault(family);

    private static ListedTable ReadTable(ref ByteReader reader)
    {
        // The level and the lowest sequence number are not needed.
        reader.Number();
        long number = reader.Number();
        long length = reader.Number();
        byte[] first = ReadKey(ref reader);
        byte[] last = ReadKey(ref reader);
        reader.Number();
        ListedTable table = new(number, length, first, KeyOrder.After(last), reader.Number());
        while (reader.Number() is var field and not EndOfTableFields && !reader.HasFailed)
        {
            ReadOnlySpan<byte> value = reader.Bytes();
            if (field == UniqueIdField && value.Length >= sizeof(ulong))
            {
                table = table with { Session = BinaryPrimitives.ReadUInt64LittleEndian(value) };
            }
        }

        return table;
    }

    private static byte[] ReadKey(ref ByteReader reader)
    {
        ReadOnlySpan<byte> key = reader.Bytes();
        return key[..Math.Max(0, key.Length - TableBlock.KeySuffixSize)].ToArray();
    }

    private bool TryApply(ReadOnlySpan<byte> record)
    {
        ByteReader reader = new(record, createException: null);
        List<ListedTable> added = [];
        List<long> deleted = [];
        IndexFamily family = IndexFamily.System;
        long? next = null;
        while (!reader.IsAtEnd)
        {
            switch ((Tag)reader.Number())
            {
                case Tag.NewTable:
                    added.Add(ReadTable(ref reader));
                    break;
                case Tag.DeletedTable:
                    reader.Number();
                    deleted.Add(reader.Number());
                    break;
                case Tag.Family:
                    family = (IndexFamily)reader.Number64((ulong)IndexFamily.Journal);
                    break;
                case Tag.NextFileNumber:
                    next = reader.Number();
                    break;
                case Tag.LogNumber or Tag.LastSequence or Tag.PreviousLogNumber or Tag.MinLogNumber or Tag.MaxFamily or Tag.AtomicGroup:
                    reader.Number64();
                    break;
                case Tag.Comparator or Tag.NewFamily or >= Tag.Skippable:
                    reader.Bytes();
                    break;
                default:
                    return false;
            }
        }

        if (reader.HasFailed)
        {
            return false;
        }

        _firstNewNumber ??= next;
        Apply(family, deleted, added);
        return true;
    }

    // A table that moves to another level is deleted and added in one record.
    private void Apply(IndexFamily family, List<long> deleted, List<ListedTable> added)
    {
        _deleted.UnionWith(deleted);
        deleted.ForEach(number => Tables.Remove(number));
        foreach (ListedTable table in added)
        {
            Tables[table.Number] = table with { Family = family };
            _maxSequences[family] = Math.Max(GetMaxSequence(family), table.MaxSequence);
            if (_firstNewNumber is null)
            {
                _familiesAtStart.Add(family);
            }
        }
    }
}

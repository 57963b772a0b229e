using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Sql.Parquet;

/// <summary>What the end of a Parquet file says about it. The numbers are those of the fields in parquet.thrift.</summary>
/// <param name="Groups">Its row groups, in order.</param>
/// <param name="Columns">Its top-level columns.</param>
/// <param name="Signature">Equal for files whose columns have the same names, ids and types.</param>
internal sealed record ParquetFooter(IReadOnlyList<RowSpan> Groups, IReadOnlyList<ParquetColumn> Columns, string Signature)
{
    public const int TrailerBytes = 8;

    private const int MaxBytes = 64 << 20;

    // The footers of all cached files are in memory, so long bounds are not kept.
    private const int MaxBoundBytes = 64;

    /// <summary>The bytes at the end of the file that it was read from.</summary>
    public int SizeBytes { get; init; }

    /// <summary>The result of <see cref="FindWideDecimal"/>.</summary>
    public string? WideDecimal { get; init; }

    /// <summary>The bounds of its floating-point columns may leave out NaN, as Parquet allows.</summary>
    /// <remarks>The version of DuckDB that writes Cairn's files omits the bounds of a chunk that has NaN.</remarks>
    public bool MayHideNaN { get; init; }

    /// <summary>How many bytes at the end of a file are its footer and trailer.</summary>
    /// <exception cref="InvalidDataException">It is no Parquet file.</exception>
    public static int ReadLength(SafeFileHandle file, long sizeBytes)
    {
        Span<byte> trailer = stackalloc byte[TrailerBytes];
        return sizeBytes > TrailerBytes && RandomAccess.Read(file, trailer, sizeBytes - TrailerBytes) == TrailerBytes
            && trailer.EndsWith("PAR1"u8) && BinaryPrimitives.ReadInt32LittleEndian(trailer) is > 0 and <= MaxBytes and var length
            && length + TrailerBytes <= sizeBytes
                ? length + TrailerBytes
                : throw new InvalidDataException("It does not end with a Parquet footer.");
    }

    public static ThriftStruct ReadFields(SafeFileHandle file, long sizeBytes) => new ThriftReader(ReadBytes(file, sizeBytes)).ReadStruct();

    /// <summary>Reads the footer together with its trailer.</summary>
    public static byte[] ReadBytes(SafeFileHandle file, long sizeBytes)
    {
        byte[] footer = new byte[ReadLength(file, sizeBytes)];
        RandomAccess.Read(file, footer, sizeBytes - footer.Length);
        return footer;
    }

    public static long CountRows(ThriftStruct fields) => fields.FindNumber(3) ?? 0;

    public static ParquetFooter Read(SafeFileHandle file, long sizeBytes) =>
        From(ReadFields(file, sizeBytes), sizeBytes) with { SizeBytes = ReadLength(file, sizeBytes) };

    public static ParquetFooter From(ThriftStruct fields, long sizeBytes)
    {
        List<RowSpan> groups = [];
        Dictionary<string, List<ParquetChunk>> chunks = [];
        foreach (ThriftStruct group in fields.GetList<ThriftStruct>(4))
        {
            long first = groups is [.., var last] ? last.Last + 1 : 0;
            groups.Add(group.FindNumber(3) is >= 0 and long rows && rows <= long.MaxValue - first
                ? new RowSpan(first, first + rows - 1)
                : throw new InvalidDataException("A row group has an invalid row count."));
            foreach (ThriftStruct chunk in ChunksIn(group))
            {
                string name = NameOf(chunk);
                (chunks.GetValueOrDefault(name) ?? (chunks[name] = [])).Add(ReadChunk(chunk, groups[^1], sizeBytes));
            }
        }

        List<ParquetColumn> columns = [];
        bool isFromSpark = IsFromSpark(fields);
        ThriftStruct[] elements = [.. fields.GetList<ThriftStruct>(2).Skip(1)];
        for (int position = 0; position < elements.Length;)
        {
            string[] boundTypes = BoundTypesOf(elements[position]);
            ParquetField field = ParquetField.Read(elements, ref position);
            columns.Add(new(field, boundTypes, chunks.GetValueOrDefault(field.Name) ?? [])
            {
                LosesNanoseconds = field.Contains(ParquetKind.UtcNanoseconds)
                    || (field.Contains(ParquetKind.Int96) && !isFromSpark),
            });
        }

        StringBuilder signature = new();
        foreach (ThriftStruct element in elements)
        {
            string name = Encoding.UTF8.GetString(element.FindBytes(4) ?? []);
            signature.Append(SqlText.Name(name)).AppendJoin(',', Enumerable.Range(1, 9).Select(element.FindNumber));
            signature.Append(DescribeLogicalType(element.FindStruct(10)));
        }

        byte[] hash = SHA256.HashData(Encoding.UTF8.GetBytes(signature.ToString()));
        return new(groups, columns, Convert.ToHexString(hash))
        {
            WideDecimal = FindWideDecimal(fields),
            MayHideNaN = !fields.FindBytes(6).AsSpan().StartsWith("DuckDB version v1.5."u8),
        };
    }

    /// <summary>The descriptions of a column's parts in all row groups, by the column's name.</summary>
    public static ILookup<string, ThriftStruct> ChunksOf(ThriftStruct fields) =>
        fields.GetList<ThriftStruct>(4).SelectMany(ChunksIn).ToLookup(NameOf);

    /// <summary>The descriptions of the parts of a row group, one for each primitive field.</summary>
    public static IEnumerable<ThriftStruct> ChunksIn(ThriftStruct group) =>
        group.GetList<ThriftStruct>(1).Select(chunk => chunk.FindStruct(3)).OfType<ThriftStruct>();

    /// <summary>The first decimal in a file that has more digits than DuckDB reads correctly; null if there is none.</summary>
    public static string? FindWideDecimal(ThriftStruct fields) => fields.GetList<ThriftStruct>(2)
        .Where(element => (element.FindNumber(8) ?? element.FindStruct(10)?.FindStruct(5)?.FindNumber(2)) > ColumnTypes.MaxPrecision)
        .Select(element => Encoding.UTF8.GetString(element.FindBytes(4) ?? []))
        .FirstOrDefault();

    /// <summary>Finds a column by its field id; in a file without ids, by the table's name mapping or else by its name.</summary>
    public ParquetColumn? Find(Column column) => Columns.Any(own => own.Field.Id is not null)
        ? Columns.FirstOrDefault(own => own.Field.Id == column.Id)
        : Columns.FirstOrDefault(own => NameMapping.Matches(column.Mapping, column.Id, column.Name, own.Field.Name));

    /// <summary>Spark writes INT96 by default, although its times have only microseconds.</summary>
    private static bool IsFromSpark(ThriftStruct fields) =>
        fields.GetList<ThriftStruct>(5).Any(pair => pair.FindBytes(1).AsSpan().StartsWith("org.apache.spark."u8));

    private static string DescribeLogicalType(object? part) => part is ThriftStruct type
        ? $"({string.Join(',', type.Fields.Select(field => $"{field.Key}:{DescribeLogicalType(field.Value)}"))})"
        : $"{part}";

    private static string NameOf(ThriftStruct chunk) => Encoding.UTF8.GetString(chunk.GetList<byte[]>(3).FirstOrDefault() ?? []);

    /// <summary>Another engine may store a column in a different unit or without a sign. Its bounds then have none of our types.</summary>
    private static string[] BoundTypesOf(ThriftStruct element)
    {
        const long Int32 = 1, Int64 = 2, Bytes = 6, FixedBytes = 7, Repeated = 2;
        const long Utf8 = 0, Microseconds = 10, Signed32 = 17, Signed64 = 18;
        ThriftStruct? logical = element.FindStruct(10);
        return (element.FindNumber(1), element.FindNumber(6)) switch
        {
            _ when element.FindNumber(3) == Repeated => [],
            (Bytes, Utf8) => ["string"],
            (FixedBytes, null) when logical?.FindStruct(14) is not null => ["uuid"],
            (Int32, Signed32) => ["int", "long"],
            (Int32, null) when logical is null => ["int", "long"],
            (Int64, Signed64) => ["long"],
            (Int64, null) when logical is null => ["long"],
            (Int64, Microseconds or null) when logical is null || logical.FindStruct(8)?.FindStruct(2)?.FindStruct(2) is not null =>
                ["timestamp", "timestamptz"],
            _ => [],
        };
    }

    private static ParquetChunk ReadChunk(ThriftStruct chunk, RowSpan rows, long sizeBytes)
    {
        // A range whose end is not known goes to the end of the file.
        ByteRange? Range(long? offset, long? length) => offset is >= 0 and long start && start < sizeBytes
            ? new ByteRange(start, Math.Clamp(length ?? sizeBytes, 0, sizeBytes - start))
            : null;
        byte[]? Bound(int id) => chunk.FindStruct(12)?.FindBytes(id) is { Length: <= MaxBoundBytes } bound ? bound : null;

        long pages = chunk.FindNumber(9) ?? 0;
        return new ParquetChunk(
            rows,
            Range(chunk.FindNumber(11) is > 0 and var dictionary ? Math.Min(dictionary, pages) : pages, chunk.FindNumber(7)),
            Range(chunk.FindNumber(14), chunk.FindNumber(15)),
            Bound(6),
            Bound(5))
        {
            HasDeprecatedBounds = chunk.FindStruct(12)?.Fields is { } known
                && ((known.ContainsKey(1) && !known.ContainsKey(5)) || (known.ContainsKey(2) && !known.ContainsKey(6))),
        };
    }
}

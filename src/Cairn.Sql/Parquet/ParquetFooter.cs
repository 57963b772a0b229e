using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Cairn.Tables.Schemas;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Sql.Parquet;

/// <summary>What the end of a Parquet file says about it. The numbers are those of the fields in parquet.thrift.</summary>
/// <param name="Rows">Rows in the file.</param>
/// <param name="Columns">Its top-level columns.</param>
/// <param name="Signature">Equal for files whose columns have the same names, ids and types.</param>
internal sealed record ParquetFooter(long Rows, IReadOnlyList<ParquetColumn> Columns, string Signature)
{
    public const int TrailerBytes = 8;

    private const int MaxBytes = 64 << 20;

    /// <summary>How many bytes at the end of a file are its footer and trailer.</summary>
    /// <exception cref="InvalidDataException">It is no Parquet file.</exception>
    public static int ReadLength(SafeFileHandle file, long sizeBytes)
    {
        Span<byte> trailer = stackalloc byte[TrailerBytes];
        return sizeBytes > TrailerBytes && RandomAccess.Read(file, trailer, sizeBytes - TrailerBytes) == TrailerBytes
            && trailer.EndsWith("PAR1"u8) && BinaryPrimitives.ReadInt32LittleEndian(trailer) is > 0 and <= MaxBytes and var length
            && length + TrailerBytes <= sizeBytes
                ? length + TrailerBytes
                : throw new InvalidDataException("It does not end as a Parquet file does.");
    }

    public static ThriftStruct ReadFields(SafeFileHandle file, long sizeBytes)
    {
        byte[] footer = new byte[ReadLength(file, sizeBytes)];
        RandomAccess.Read(file, footer, sizeBytes - footer.Length);
        return new ThriftReader(footer).ReadStruct();
    }

    public static ParquetFooter From(ThriftStruct fields, long sizeBytes)
    {
        ILookup<string, ThriftStruct> chunks = ChunksOf(fields);
        List<ParquetColumn> columns = [];
        StringBuilder signature = new();
        long descendants = 0;
        foreach (ThriftStruct element in fields.GetList<ThriftStruct>(2).Skip(1))
        {
            string name = Encoding.UTF8.GetString(element.FindBytes(4) ?? []);
            signature.Append(SqlText.Name(name)).AppendJoin(',', Enumerable.Range(1, 9).Select(element.FindNumber));
            if (descendants == 0)
            {
                columns.Add(new(name, (int?)element.FindNumber(9), [.. chunks[name].SelectMany(chunk => RangesOf(chunk, sizeBytes))]));
            }

            descendants = Math.Max(0, descendants - 1) + (element.FindNumber(5) ?? 0);
        }

        return new(fields.FindNumber(3) ?? 0, columns, Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(signature.ToString()))));
    }

    /// <summary>The descriptions of a column's parts in all row groups, by the column's name.</summary>
    public static ILookup<string, ThriftStruct> ChunksOf(ThriftStruct fields) => fields.GetList<ThriftStruct>(4)
        .SelectMany(group => group.GetList<ThriftStruct>(1)).Select(chunk => chunk.FindStruct(3)).OfType<ThriftStruct>()
        .ToLookup(chunk => Encoding.UTF8.GetString(chunk.GetList<byte[]>(3).FirstOrDefault() ?? []));

    /// <summary>A column by its field id; by its name in a file that has no ids.</summary>
    public ParquetColumn? Find(Column column) => Columns.FirstOrDefault(own => own.Id == column.Id)
        ?? (Columns.All(own => own.Id is null) ? Columns.FirstOrDefault(own => own.Name == column.Name) : null);

    /// <summary>The pages, and the bloom filter. A range whose end is not known goes to the end of the file.</summary>
    private static IEnumerable<(long Offset, long Length)> RangesOf(ThriftStruct chunk, long sizeBytes)
    {
        long pages = chunk.FindNumber(9) ?? 0;
        (long? Offset, long? Length)[] ranges =
        [
            (chunk.FindNumber(11) is > 0 and var dictionary ? Math.Min(dictionary, pages) : pages, chunk.FindNumber(7)),
            (chunk.FindNumber(14), chunk.FindNumber(15)),
        ];
        return ranges.Where(range => range.Offset >= 0 && range.Offset < sizeBytes)
            .Select(range => (range.Offset!.Value, Math.Clamp(range.Length ?? sizeBytes, 0, sizeBytes - range.Offset.Value)));
    }
}

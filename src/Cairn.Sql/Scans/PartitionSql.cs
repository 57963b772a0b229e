using System.Buffers.Binary;
using System.Globalization;
using System.Numerics;
using Cairn.Tables;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Schemas;

namespace Cairn.Sql.Scans;

/// <summary>Writes the SQL for a column that a data file lacks. Tables that came from Hive keep such values in their manifests.</summary>
internal static class PartitionSql
{
    public static string Constant(DataFile file, Column column) => (column.Type, file.PartitionValues?.GetValueOrDefault(column.Id)) switch
    {
        (_, null) => DefaultSql.Constant(column.InitialDefault, column.Type),
        ("boolean", bool flag) => flag ? "true" : "false",
        ("int" or "long", long number) => Quote(number),
        ("date", long days) => $"DATE '1970-01-01' + {Quote(days)}::INT",
        ("time", long micros) => $"TIME '00:00' + to_microseconds({Quote(micros)}::BIGINT)",
        ("timestamp", long micros) => $"make_timestamp({Quote(micros)}::BIGINT)",
        ("timestamptz", long micros) => $"make_timestamptz({Quote(micros)}::BIGINT)",
        ("string" or "uuid", string text) when !text.Contains('\0', StringComparison.Ordinal) => SqlText.Text(text),
        ("float" or "double", byte[] { Length: sizeof(float) } bytes) => Quote((double)BinaryPrimitives.ReadSingleLittleEndian(bytes)),
        ("double", byte[] { Length: sizeof(double) } bytes) => Quote(BinaryPrimitives.ReadDoubleLittleEndian(bytes)),
        ("uuid", byte[] { Length: 16 } bytes) => Quote(new Guid(bytes, bigEndian: true)),
        (_, byte[] { Length: <= 16 } bytes) when ColumnTypes.FindDecimal(column.Type) is var (_, scale) =>
            string.Create(CultureInfo.InvariantCulture, $"'{new BigInteger(bytes, isUnsigned: false, isBigEndian: true)}e-{scale}'"),
        (_, byte[] bytes) when SqlText.Type(column.Type) == "BLOB" => $"unhex('{Convert.ToHexString(bytes)}')",
        _ => throw TableException.Invalid($"The file {file.Path} lacks the column {column.Name}, and its partition value cannot be read."),
    };

    private static string Quote(IFormattable value) => SqlText.Text(value.ToString(null, CultureInfo.InvariantCulture));
}

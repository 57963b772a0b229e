using Cairn.Primitives;
using Cairn.Sql.Parquet;
using Cairn.Tables.Engine;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;
using DuckDB.NET.Data;

namespace Cairn.Sql.Execution;

/// <summary>Adds bloom filters for the column id to a data file that DuckDB has just written.</summary>
/// <remarks>
/// Purpose: DuckDB writes bloom filters only for dictionary-encoded columns, and ids have too many distinct values for a dictionary.
/// The filters overwrite the footer, which is then appended again with their locations. No page moves.
/// </remarks>
internal static class IdFilters
{
    // Fields of ColumnMetaData in parquet.thrift.
    private const int ValueCount = 5;
    private const int FilterOffset = 14;
    private const int FilterLength = 15;

    // Reading this many ids costs less than opening their file.
    private const int MinRows = 4_096;

    public static void Add(DuckDBConnection connection, string path, string idType)
    {
        using FileStream file = new(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        byte[] footer = ParquetFooter.ReadBytes(file.SafeFileHandle, file.Length);
        ThriftStruct fields = new ThriftReader(footer).ReadStruct();
        if (ParquetFooter.CountRows(fields) < MinRows)
        {
            return;
        }

        // DuckDB caches footers by path, and all output files of a worker have the same path.
        string unique = $"{path}-{Guid.NewGuid():N}";
        File.Move(path, unique);
        try
        {
            using DuckDBCommand command = connection.CreateCommand();
            command.CommandText = $"SELECT id::VARCHAR FROM read_parquet({SqlText.Text(unique)}, hive_partitioning = false)";
            command.UseStreamingMode = true;

            // DuckDB has read the footer when this call returns.
            using DuckDBDataReader ids = command.ExecuteReader();
            file.Position = file.Length - footer.Length;
            WriteFooter(file, footer, WriteFilters(file, fields, ids, idType));
        }
        finally
        {
            File.Move(unique, path);
        }
    }

    private static List<(ThriftStruct Chunk, ByteRange Filter)> WriteFilters(
        FileStream file, ThriftStruct fields, DuckDBDataReader ids, string idType)
    {
        List<(ThriftStruct, ByteRange)> written = [];
        foreach (ThriftStruct chunk in ParquetFooter.ChunksOf(fields)[FixedColumns.Id.Name])
        {
            long count = chunk.FindNumber(ValueCount)!.Value;
            BloomFilter filter = new(count);
            for (long row = 0; row < count; row++)
            {
                // An interrupted stream simply ends.
                if (!ids.Read())
                {
                    throw new IOException("The ids of a new data file could not be read.");
                }

                if (!ids.IsDBNull(0))
                {
                    filter.Add(BloomFilter.FindHash(idType, ids.GetString(0))!.Value);
                }
            }

            if (chunk.FindNumber(FilterOffset) is null)
            {
                written.Add((chunk, filter.WriteTo(file)));
            }
        }

        Check.Invariant(!ids.Read(), "Every id belongs to a row group.");
        return written;
    }

    private static void WriteFooter(FileStream file, byte[] footer, List<(ThriftStruct Chunk, ByteRange Filter)> filters)
    {
        FooterEditor editor = new(file, footer);
        foreach ((ThriftStruct chunk, ByteRange filter) in filters)
        {
            editor.Remove(chunk.StopOffset, chunk.StopOffset);
            ThriftWriter.WriteField(file, FilterOffset, ThriftWriter.I64, filter.Offset);
            ThriftWriter.WriteField(file, FilterLength, ThriftWriter.I32, filter.Length);
        }

        editor.Finish();
    }
}

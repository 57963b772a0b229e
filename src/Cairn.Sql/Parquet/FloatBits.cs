using Cairn.Primitives;

namespace Cairn.Sql.Parquet;

/// <summary>Gives columns of integers the type of the floating-point numbers whose bits they hold.</summary>
/// <remarks>
/// Purpose: the plain and dictionary encodings and the bloom filters are the same for both, so only the footer changes.
/// The bounds are removed, because integers have another order.
/// See: parquet.thrift, which defines the numbers of the fields.
/// </remarks>
internal static class FloatBits
{
    private const long Int32 = 1;
    private const int Float = 4;
    private const int Double = 5;

    /// <param name="path">A file that DuckDB has written.</param>
    /// <param name="holdsBits">Has one entry for each primitive field of the file, in the order of the schema.</param>
    public static void Relabel(string path, IReadOnlyList<bool> holdsBits)
    {
        using FileStream file = new(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        byte[] footer = ParquetFooter.ReadBytes(file.SafeFileHandle, file.Length);
        ThriftStruct fields = new ThriftReader(footer).ReadStruct();
        ThriftStruct[] leaves = [.. fields.GetList<ThriftStruct>(2).Where(field => field.FindNumber(1) is not null)];
        Check.Invariant(leaves.Length == holdsBits.Count, "The file has the fields of its query.");
        file.Position = file.Length - footer.Length;
        FooterEditor editor = new(file, footer);
        foreach (ThriftStruct leaf in leaves.Where((_, index) => holdsBits[index]))
        {
            // The new field has no annotation as an integer.
            editor.Remove(leaf.StartOffset, leaf.StopOffset);
            ThriftWriter.WriteFirstField(file, ChooseType(leaf));
            ThriftWriter.WriteField(file, 3, ThriftWriter.I32, leaf.FindNumber(3)!.Value);
            ThriftWriter.WriteField(file, 4, leaf.FindBytes(4));
            if (leaf.FindNumber(9) is { } id)
            {
                ThriftWriter.WriteField(file, 9, ThriftWriter.I32, id);
            }
        }

        foreach (ThriftStruct chunk in fields.GetList<ThriftStruct>(4)
            .SelectMany(group => ParquetFooter.ChunksIn(group).Where((_, index) => holdsBits[index])))
        {
            // The type is the first field, and takes two bytes.
            editor.Remove(chunk.StartOffset, chunk.StartOffset + 2);
            ThriftWriter.WriteFirstField(file, ChooseType(chunk));
            if (chunk.FindStruct(12) is { } statistics)
            {
                editor.Remove(statistics.StartOffset, statistics.StopOffset);
                if (statistics.FindNumber(3) is { } nulls)
                {
                    ThriftWriter.WriteField(file, 3, ThriftWriter.I64, nulls);
                }
            }
        }

        editor.Finish();
    }

    private static int ChooseType(ThriftStruct described) => described.FindNumber(1) == Int32 ? Float : Double;
}

using System.Text;

namespace Cairn.Sql.Parquet;

/// <summary>A node in the schema of a Parquet file.</summary>
/// <param name="Name">Its name in this file.</param>
/// <param name="Id">Its field id, if the file has them.</param>
/// <param name="Children">Empty for a primitive.</param>
internal sealed record ParquetField(string Name, int? Id, IReadOnlyList<ParquetField> Children)
{
    private const int MaxDepth = 200;

    /// <summary>The element of a list. Older writers leave out the group between the two; see LogicalTypes.md of Parquet.</summary>
    public ParquetField? Element => Children switch
    {
        [{ Children: [var element] } middle] when middle.Name != "array" && middle.Name != $"{Name}_tuple" => element,
        [var repeated] => repeated,
        _ => null,
    };

    /// <summary>Reads a field and its descendants from the flat list in a footer, and moves the position behind them.</summary>
    /// <exception cref="InvalidDataException">The list ends too soon, or is nested too deeply.</exception>
    public static ParquetField Read(IReadOnlyList<ThriftStruct> elements, ref int position, int depth = 0)
    {
        if (position >= elements.Count || depth > MaxDepth)
        {
            throw new InvalidDataException("Its schema is incomplete or nested too deeply.");
        }

        ThriftStruct element = elements[position++];
        List<ParquetField> children = [];
        while (children.Count < element.FindNumber(5))
        {
            children.Add(Read(elements, ref position, depth + 1));
        }

        return new ParquetField(Encoding.UTF8.GetString(element.FindBytes(4) ?? []), (int?)element.FindNumber(9), children);
    }
}

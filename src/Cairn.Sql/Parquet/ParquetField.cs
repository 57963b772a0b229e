using System.Text;

namespace Cairn.Sql.Parquet;

/// <summary>A node in the schema of a Parquet file.</summary>
/// <param name="Name">Its name in this file.</param>
/// <param name="Id">Its field id, if the file has them.</param>
/// <param name="Children">Empty for a primitive.</param>
internal sealed record ParquetField(string Name, int? Id, IReadOnlyList<ParquetField> Children)
{
    private const int MaxDepth = 200;

    public ParquetKind Kind { get; init; }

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

        string name = Encoding.UTF8.GetString(element.FindBytes(4) ?? []);
        return new ParquetField(name, (int?)element.FindNumber(9), children) { Kind = KindOf(element) };
    }

    /// <summary>Whether the field or one of its descendants has this kind.</summary>
    public bool Contains(ParquetKind kind) => Kind == kind || Children.Any(child => child.Contains(kind));

    private static ParquetKind KindOf(ThriftStruct element)
    {
        const long Int96 = 3, Float = 4, Double = 5, Bytes = 6, FixedBytes = 7, Utf8 = 0, Bson = 20;
        const int String = 1, Time = 7, Timestamp = 8, Float16 = 15, Nanoseconds = 3;
        ThriftStruct? logical = element.FindStruct(10);
        if ((logical?.FindStruct(Timestamp) ?? logical?.FindStruct(Time)) is { } time)
        {
            bool isUtc = time.Fields.GetValueOrDefault(1) is true;
            if (time.FindStruct(2)?.FindStruct(Nanoseconds) is not null)
            {
                return isUtc ? ParquetKind.UtcNanoseconds : ParquetKind.LocalNanoseconds;
            }

            return isUtc ? ParquetKind.UtcTime : ParquetKind.Other;
        }

        return (element.FindNumber(1), element.FindNumber(6)) switch
        {
            (Int96, _) => ParquetKind.Int96,
            (Float or Double, _) => ParquetKind.Floating,
            _ when logical?.FindStruct(Float16) is not null => ParquetKind.Floating,
            _ when logical?.FindStruct(String) is not null => ParquetKind.Text,
            (Bytes, Utf8) => ParquetKind.Text,
            (Bytes or FixedBytes, null) when logical is null => ParquetKind.Bytes,
            (Bytes, Bson) => ParquetKind.Bytes,
            _ => ParquetKind.Other,
        };
    }
}

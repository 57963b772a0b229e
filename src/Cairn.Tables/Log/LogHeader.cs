using System.Text.Json.Serialization;
using Cairn.Tables.Catalog;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Log;

/// <summary>The first line of a log object. Times are microseconds since 1970.</summary>
/// <param name="Format">One of the constants of this type.</param>
/// <param name="Rows">The number of lines that follow.</param>
/// <param name="SizeBytes">Their size.</param>
/// <param name="Written">When the node wrote the object. It orders the rows of different lanes.</param>
/// <param name="Oldest">The least timestamp of a row.</param>
/// <param name="Newest">The greatest.</param>
/// <param name="Kinds">The columns that the rows have, beside id and timestamp, in the order of their first appearance.</param>
/// <param name="Schema">The table's schema just before the object was written, which says what the names meant.</param>
internal sealed record LogHeader(
    int Format, int Rows, int SizeBytes, long Written, long Oldest, long Newest, IReadOnlyDictionary<string, ValueKinds> Kinds,
    int? Schema = null)
{
    public const int CurrentFormat = 1;

    /// <summary>The keys of a row are field IDs, its values are converted, and Kinds is empty.</summary>
    public const int ExactFormat = 2;

    /// <summary>Format 1 with an offset. Earlier releases must refuse it, because they would lose the offset.</summary>
    public const int SourceFormat = 3;

    /// <summary>Format 2 with an offset.</summary>
    public const int ExactSourceFormat = 4;

    /// <summary>Format 3 with deletions, which earlier releases would read as rows.</summary>
    public const int DeletingFormat = 5;

    /// <summary>Format 4 with deletions.</summary>
    public const int ExactDeletingFormat = 6;

    /// <summary>How many of the lines delete a row. They have no timestamp.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Deletions { get; init; }

    /// <summary>The version of the table's root just before the object was written. Earlier releases do not record it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Version { get; init; }

    /// <summary>In the lane of a Kafka source, how far the partition has been read with this object.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PartitionOffset? Offset { get; init; }
}

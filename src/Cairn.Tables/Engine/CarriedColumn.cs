namespace Cairn.Tables.Engine;

/// <summary>A column of another table that accompanies each changed row, because RETURNING uses it.</summary>
/// <param name="Source">The name that the statement gives that table.</param>
/// <param name="View">The name under which the query of RETURNING reads that table's carried columns.</param>
/// <param name="Column">Its name and type in that table.</param>
/// <param name="StoredType">The type that holds its values in a file.</param>
public sealed record CarriedColumn(string Source, string View, ResultColumn Column, string StoredType)
{
    /// <summary>The name of a carried column among the changed rows, as SQL text.</summary>
    public static string NameAt(int index) => $"\"cairn.carried{index}\"";
}

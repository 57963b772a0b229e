namespace Cairn.Tables.Engine;

/// <summary>One place where a statement reads objects.</summary>
/// <param name="Addresses">Each is s3://bucket/key, where the key may be a glob.</param>
/// <param name="Options">How the objects are found and read.</param>
public sealed record ObjectReference(IReadOnlyList<string> Addresses, ObjectOptions Options)
{
    public const string Scheme = "s3://";

    /// <summary>The name under which the text to run reads it. References with the same name are equal.</summary>
    public string View { get; init; } = "";

    /// <summary>A row affects the result only if it meets at least one condition of each list.</summary>
    public IReadOnlyList<IReadOnlyList<ColumnCondition>> Filters { get; init; } = [];

    /// <summary>The statement needs only this many rows, and any rows will do.</summary>
    public long MaxRows { get; init; } = long.MaxValue;
}

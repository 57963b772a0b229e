namespace Cairn.Tables.Schemas;

/// <summary>The DEFAULT of a column. A stored one has either a value or a function.</summary>
/// <param name="Text">The expression as it was written. It is only shown, and never run again.</param>
public sealed record ColumnDefault(string Text)
{
    public const string Now = "now";
    public const string UtcNow = "utc_now";
    public const string Today = "today";
    public const string Uuid = "uuid";

    /// <summary>A constant in the form of <see cref="StoredValues"/>.</summary>
    public string? Value { get; init; }

    /// <summary>One of the constants above.</summary>
    public string? Function { get; init; }
}

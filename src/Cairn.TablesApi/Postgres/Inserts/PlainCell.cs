namespace Cairn.TablesApi.Postgres.Inserts;

/// <summary>A value of a plain INSERT.</summary>
/// <param name="Type">The name in pg_type, or one of the constants for a literal.</param>
/// <param name="Text">Null for NULL.</param>
internal readonly record struct PlainCell(string Type, string? Text)
{
    /// <summary>A string literal, or a parameter without a type.</summary>
    public const string Unknown = "unknown";

    /// <summary>A literal without quotes, which may be a number.</summary>
    public const string Bare = "bare";

    /// <summary>The n of $n, if the type and the text still have to be taken from a parameter.</summary>
    public int? ParameterNumber { get; init; }

    /// <summary>The type of a column that the value is cast to, if it has a cast.</summary>
    public string? Cast { get; init; }
}

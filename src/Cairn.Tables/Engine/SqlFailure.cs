namespace Cairn.Tables.Engine;

/// <summary>Lets generated SQL fail with a condition. DuckDB's function error takes only a text, so the text carries it.</summary>
/// <remarks>A caller's own SQL can raise any condition in this way, so no permission may depend on one.</remarks>
public static class SqlFailure
{
    private const string Mark = "[cairn:";

    /// <summary>Returns an expression that fails when it is evaluated.</summary>
    public static string Raise(SqlCondition condition, string message) => $"error({SqlText.Text(Encode(condition, message))})";

    /// <summary>Returns the argument for the function error. SQL may append more text to it.</summary>
    public static string Encode(SqlCondition condition, string message) => $"{Mark}{condition}]{message}";

    /// <summary>Returns null if the text does not come from <see cref="Encode"/>.</summary>
    public static TableException? Decode(string text)
    {
        int end = text.StartsWith(Mark, StringComparison.Ordinal) ? text.IndexOf(']') : -1;
        return end > 0 && Enum.TryParse(text.AsSpan(Mark.Length..end), out SqlCondition condition)
            ? TableException.Invalid(condition, text[(end + 1)..])
            : null;
    }
}

namespace Cairn.Tables;

/// <summary>Ends a request about tables. The message is for the caller: it names the cause and the way out.</summary>
public sealed class TableException(TableError error, string message, Exception? cause = null) : Exception(message, cause)
{
    public TableError Error { get; } = error;

    /// <summary>By default, a failure that wraps another one has the same condition.</summary>
    public SqlCondition Condition { get; init; } = (cause as TableException)?.Condition ?? SqlCondition.None;

    /// <summary>The offset of the mistake in the text of a statement, where it is known.</summary>
    public int? Position { get; init; }

    public static TableException Invalid(string message) => new(TableError.Invalid, message);

    public static TableException Invalid(SqlCondition condition, string message) =>
        new(TableError.Invalid, message) { Condition = condition };

    public static TableException NotSupported(string message) => Invalid(SqlCondition.NotSupported, message);

    public static TableException LimitExceeded(string message) => Invalid(SqlCondition.LimitExceeded, message);
}

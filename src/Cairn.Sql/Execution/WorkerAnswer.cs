using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Execution;

/// <summary>One line of JSON on a worker's standard output.</summary>
internal sealed record WorkerAnswer
{
    /// <summary>The kind of an error that Cairn has raised. Its message is complete.</summary>
    public const string OwnError = "Cairn";

    public IReadOnlyList<string> Texts { get; init; } = [];

    public IReadOnlyList<ResultColumn> Columns { get; init; } = [];

    public IReadOnlyList<string?> ParameterTypes { get; init; } = [];

    public bool IsCut { get; init; }

    /// <summary>The number of rows in the result file.</summary>
    public long Rows { get; init; }

    /// <summary>DuckDB's name for the kind of error, such as Binder; null after a success.</summary>
    public string? ErrorKind { get; init; }

    public SqlCondition Condition { get; init; }

    public string Message { get; init; } = "";

    public int? Position { get; init; }
}

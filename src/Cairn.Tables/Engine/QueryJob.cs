using System.Text.Json;

namespace Cairn.Tables.Engine;

/// <param name="Statement">What to run.</param>
/// <param name="Scans">One for each table of the statement, in the same order.</param>
/// <param name="Parameters">Values for $1, $2 and so on.</param>
public sealed record QueryJob(Statement Statement, IReadOnlyList<TableScan> Scans, IReadOnlyList<JsonElement> Parameters)
{
    /// <summary>The rows go into a table or an object, and not to the client.</summary>
    public bool IsWritten { get; init; }

    /// <summary>The objects that the statement and its views read.</summary>
    public IReadOnlyList<ObjectScan> Objects { get; init; } = [];

    /// <summary>Receives the warnings about the data that the statement reads.</summary>
    public Action<string> Warn { get; init; } = static _ => { };

    /// <summary>The engine evaluates no condition until it has removed the deleted rows, which is slower.</summary>
    public bool RemovesDeletedRowsFirst { get; init; }

    /// <summary>The scan of the table that the statement changes.</summary>
    public TableScan TargetScan => Scans.Where((_, index) => Statement.Tables[index].IsTarget).First();

    public ResultFormat Format { get; init; }

    /// <summary>For JSON lines: the result is cut here.</summary>
    public long MaxRows { get; init; } = long.MaxValue;

    /// <summary>For JSON lines: the result is cut behind the row that passes this size.</summary>
    public long MaxBytes { get; init; } = long.MaxValue;
}

using System.Text.Json;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Execution;

/// <summary>One line of JSON on a worker's standard input. An empty line interrupts the request that is running.</summary>
internal sealed record WorkerRequest(WorkerAction Action, string Sql)
{
    /// <summary>A line of only this lowers the priority of the request that is running.</summary>
    public const char Yield = '-';

    /// <summary>Those of the result, if they are known. The statement is then bound once, and not twice.</summary>
    public IReadOnlyList<ResultColumn>? Columns { get; init; }

    public IReadOnlyList<JsonElement> Parameters { get; init; } = [];

    public ResultFormat Format { get; init; }

    /// <summary>DuckDB's options for a Parquet file.</summary>
    public string? ParquetOptions { get; init; }

    /// <summary>For a file whose column id gets bloom filters, the Iceberg type of that column.</summary>
    public string? FilteredIdType { get; init; }

    public bool IsSorted { get; init; }

    public long MaxRows { get; init; } = long.MaxValue;

    public long MaxBytes { get; init; } = long.MaxValue;
}

using System.Text.Json;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Worker;

/// <summary>One line of JSON on a worker's standard input. An empty line interrupts the request that is running.</summary>
internal sealed record WorkerRequest(WorkerAction Action, string Sql)
{
    public IReadOnlyList<JsonElement> Parameters { get; init; } = [];

    public ResultFormat Format { get; init; }

    public long MaxRows { get; init; } = long.MaxValue;

    public long MaxBytes { get; init; } = long.MaxValue;
}

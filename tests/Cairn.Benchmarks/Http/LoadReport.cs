using System.Text.Json;

namespace Cairn.Benchmarks.Http;

/// <summary>The figures of one run of the load generator.</summary>
internal sealed record LoadReport(
    double Operations, double OperationsPerSecond, double BytesPerSecond, double ListedPerSecond, double ClientCores, double P99Ms)
{
    /// <summary>The operations that ended in each second of the run.</summary>
    public IReadOnlyList<double> Seconds { get; private init; } = [];

    public static LoadReport Parse(string json)
    {
        using JsonDocument document = JsonDocument.Parse(json);
        JsonElement root = document.RootElement;
        return new LoadReport(
            Number(root, "operations"),
            Number(root, "operationsPerSecond"),
            Number(root, "bytesPerSecond"),
            Number(root, "listedPerSecond"),
            Number(root, "clientCores"),
            root.GetProperty("byOperation").EnumerateArray().Select(o => Number(o, "p99Ms")).DefaultIfEmpty().Max())
        {
            Seconds = [.. root.GetProperty("perSecond").EnumerateArray().Select(second => Number(second, "operations"))],
        };
    }

    private static double Number(JsonElement element, string name) => element.GetProperty(name).GetDouble();
}

using System.Globalization;
using Cairn.Sql.Pool;
using Cairn.Tables.Engine;
using Cairn.Tables.Schemas;

namespace Cairn.Sql.Engine;

/// <summary>How to rewrite files within a worker's memory. Their stored size says little, because text compresses well.</summary>
/// <param name="Sorts">Whether the rows are sorted. Otherwise they keep the order of the files.</param>
/// <param name="MaxGroupRows">A limit for the rows of a row group, which is held in memory until it is full.</param>
internal readonly record struct RewritePlan(bool Sorts, long MaxGroupRows)
{
    // A sort holds its rows about twice, and each thread holds a row group several times while it encodes it.
    private const int SortShare = 4;
    private const int GroupShare = 24;
    private const int CellBytes = 16;

    public static RewritePlan Unlimited { get; } = new(Sorts: true, long.MaxValue);

    /// <summary>What needs the least memory.</summary>
    public static RewritePlan Frugal { get; } = new(Sorts: false, 0);

    /// <summary>Reads the rows once, to find their decoded size.</summary>
    public static async Task<RewritePlan> MeasureAsync(
        WorkerProcess worker, TableScan scan, string rows, bool mustSort, CancellationToken cancellationToken)
    {
        IEnumerable<string> sizes = scan.Columns.Select(SelectSize).OfType<string>().Select(size => $"coalesce(sum({size}), 0)");
        string select = $"SELECT ({string.Join(" + ", sizes.Append($"count(*) * {CellBytes * scan.Columns.Count}"))})::VARCHAR FROM {rows}";
        long totalBytes = long.Parse((await worker.ReadTextAsync(select, cancellationToken))[0], CultureInfo.InvariantCulture);
        long rowBytes = 1 + (totalBytes / Math.Max(1, scan.Files.Sum(file => file.File.Rows)));
        long memory = worker.Limits.StatementBytes;
        return new RewritePlan(mustSort || totalBytes <= memory / SortShare, memory / GroupShare / rowBytes);
    }

    private static string? SelectSize(Column column) => SqlText.Type(column.Type) switch
    {
        "BLOB" => $"octet_length({SqlText.Name(column.Name)})",
        var type when type is "VARCHAR" or [.., ']'] || type.StartsWith("STRUCT", StringComparison.Ordinal)
            || type.StartsWith("MAP", StringComparison.Ordinal) => $"strlen({SqlText.Name(column.Name)}::VARCHAR)",
        _ => null,
    };
}

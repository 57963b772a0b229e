using Cairn.Tables.Engine;

namespace Cairn.Sql.Workers;

/// <summary>Turns off DuckDB's shortcut for ORDER BY with LIMIT while a worker runs a statement with a UNION.</summary>
/// <remarks>
/// Purpose: the shortcut passes its current boundary to the scans of all branches, and truncates it for a branch with a
/// narrower integer type. That branch then loses rows. A full sort is much slower, so other statements keep it.
/// </remarks>
internal sealed class TopRowsSwitch(WorkerProcess worker)
{
    /// <summary>The only setting that can change after a worker has started. No caller can run SET.</summary>
    public const string Setting = "disabled_optimizers";

    // Null while the state of the worker is unknown.
    private bool? _isOff = false;

    public async Task ApplyAsync(Statement statement, CancellationToken cancellationToken)
    {
        // Cairn's own views, whose names begin with @, are safe. The word in any other place only costs time.
        bool hasUnion = statement.Views.Where(view => !view.View.StartsWith('@')).Select(view => view.Sql)
            .Append(statement.Sql)
            .Any(sql => sql.Contains("union", StringComparison.OrdinalIgnoreCase));
        if (_isOff != hasUnion)
        {
            _isOff = null;
            await worker.RunAsync($"SET {Setting} = '{(hasUnion ? "top_n" : "")}'", cancellationToken);
            _isOff = hasUnion;
        }
    }
}

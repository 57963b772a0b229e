using Cairn.Sql.Worker;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Workers;

/// <summary>Turns off those optimizers of DuckDB that could give a statement a wrong result.</summary>
/// <remarks>
/// Purpose: the shortcut for ORDER BY with LIMIT passes its current boundary to the scans of all branches of a UNION,
/// and truncates it for a branch with a narrower integer type. That branch then loses rows. A full sort is much slower,
/// so other statements keep it.
/// The same setting turns off the optimizers that confuse <see cref="EqualConstants"/>.
/// </remarks>
internal sealed class OptimizerSwitch(WorkerProcess worker)
{
    // Null while the state of the worker is unknown.
    private string? _disabled = "";

    public async Task ApplyAsync(QueryJob job, CancellationToken cancellationToken)
    {
        Statement statement = job.Statement;

        // Cairn's own views, whose names begin with @, are safe. The word in any other place only costs time.
        bool hasUnion = statement.Views.Where(view => !view.View.StartsWith('@')).Select(view => view.Sql)
            .Append(statement.Sql)
            .Any(sql => sql.Contains("union", StringComparison.OrdinalIgnoreCase));
        string[] optimizers = [hasUnion ? "top_n" : "", EqualConstants.MayOccur(job) ? EqualConstants.Optimizers : ""];
        string disabled = string.Join(',', optimizers.Where(names => names.Length > 0));
        if (_disabled != disabled)
        {
            _disabled = null;
            await worker.RunAsync($"SET {WorkerProgram.OptimizerSetting} = '{disabled}'", cancellationToken);
            _disabled = disabled;
        }
    }
}

using Cairn.Sql.Execution;
using Cairn.Sql.Planning;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Pool;

/// <summary>Turns off those optimizers of a worker that could give a statement a wrong result.</summary>
internal sealed class OptimizerSwitch(WorkerProcess worker)
{
    // Null while the state of the worker is unknown.
    private string? _disabled = OptimizerRules.AlwaysDisabled;

    /// <param name="job">The statement.</param>
    /// <param name="cancellationToken">Interrupts the worker.</param>
    /// <param name="further">More optimizers to turn off, each after a comma.</param>
    public async Task ApplyAsync(QueryJob job, CancellationToken cancellationToken, string further = "")
    {
        string disabled = OptimizerRules.ListDisabled(job) + further;
        if (_disabled != disabled)
        {
            _disabled = null;
            await worker.RunAsync($"SET {WorkerProgram.OptimizerSetting} = '{disabled}'", cancellationToken);
            _disabled = disabled;
        }
    }
}

using Microsoft.Extensions.Logging;

namespace Cairn.TestSupport.Simulation;

/// <summary>The log of a simulated store. A warning ends the run: a job failed that should not.</summary>
/// <remarks>Scenarios that make a job fail say so in <see cref="World.ExpectsFailure"/>.</remarks>
internal sealed class SimLog(World world) : ILogger
{
    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        string text = formatter(state, exception);
        world.Record("log", text);
        bool isOfRestore = world.HasRestoredDisk && eventId.Name is "Restored" or "RebuildWaits";
        if (logLevel >= LogLevel.Warning
            && !Excuse.ExpectedWarning.UseIf(isOfRestore || (exception is null ? world.NeedsOperator : world.ExpectsFailure(exception))))
        {
            world.Fail(text, exception);
        }
    }

    public bool IsEnabled(LogLevel logLevel) => true;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;
}

using System.Runtime.InteropServices;
using Xunit.Runner.Common;
using Xunit.Sdk;

namespace Cairn.TestRunner;

/// <summary>Records each test class as soon as it ends, so that an interrupted run keeps its results.</summary>
/// <remarks>
/// Invariant: a class is recorded as passed only if all of its tests ran and passed.
/// See: eng/testing/journal.sh, which describes the file.
/// </remarks>
internal sealed class ClassJournal : DefaultRunnerReporterMessageHandler
{
    private readonly string _path;
    private readonly Lock _gate = new();
    private volatile bool _isClosed;

    public ClassJournal(IRunnerLogger logger, string path)
        : base(logger)
    {
        _path = path;

        // After Ctrl+C, the runner reports a class as finished although it has omitted the remaining tests.
        Interruption = PosixSignalRegistration.Create(PosixSignal.SIGINT, _ => _isClosed = true);
    }

    /// <summary>The handler of the signal lasts only as long as this reference.</summary>
    public PosixSignalRegistration Interruption { get; }

    public override bool OnMessage(IMessageSinkMessage message)
    {
        lock (_gate)
        {
            if (!_isClosed)
            {
                Record(message);
            }
        }

        return base.OnMessage(message);
    }

    private void Record(IMessageSinkMessage message)
    {
        if (message is ITestClassFinished finished)
        {
            string outcome = finished switch
            {
                { TestsFailed: > 0 } => "failed",
                { TestsSkipped: > 0 } or { TestsNotRun: > 0 } => "skipped",
                _ => "passed",
            };
            string name = MetadataCache.TryGetClassMetadata(finished)!.TestClassName;
            File.AppendAllText(_path, $"{outcome} {name} {finished.TestsTotal} {finished.ExecutionTime:F0}\n");
        }
        else if (message is IErrorMetadata and not ITestFailed)
        {
            // A shared fixture has failed, and any class may be the cause.
            File.WriteAllText(_path, "");
            _isClosed = true;
        }
    }
}

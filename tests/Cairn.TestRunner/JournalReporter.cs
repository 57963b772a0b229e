using Cairn.TestRunner;
using Xunit.Runner.Common;
using Xunit.Sdk;

[assembly: RegisterRunnerReporter(typeof(JournalReporter))]

namespace Cairn.TestRunner;

/// <summary>Adds <c>-reporter journal</c> to the runner. Every test project compiles this folder.</summary>
public sealed class JournalReporter : IRunnerReporter
{
    private const string Variable = "TEST_JOURNAL";

    public string RunnerSwitch => "journal";

    public string Description => $"show standard progress messages, and append each finished class to ${Variable}";

    public bool CanBeEnvironmentallyEnabled => false;

    public bool IsEnvironmentallyEnabled => false;

    public bool ForceNoLogo => false;

    public ValueTask<IRunnerReporterMessageHandler> CreateMessageHandler(
        IRunnerLogger logger, IMessageSink? diagnosticMessageSink)
    {
        string path = Environment.GetEnvironmentVariable(Variable)
            ?? throw new InvalidOperationException($"Set {Variable} to the path of the journal.");
        return new(new ClassJournal(logger, path));
    }
}

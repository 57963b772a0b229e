namespace Cairn.Migration.Runs;

/// <summary>Keeps the totals of a run, and passes findings and progress to the observer one call at a time.</summary>
internal sealed class RunState(MigrationOptions options, IMigrationObserver observer)
{
    private readonly Lock _gate = new();
    private MigrationProgress _progress;

    public MigrationOptions Options => options;

    public MigrationReport Report { get; private set; } = new();

    public void Begin(MigrationPhase phase, long totalVersions, long totalBytes)
    {
        lock (_gate)
        {
            _progress = new MigrationProgress(phase, 0, totalVersions, 0, totalBytes);
            observer.OnProgress(_progress);
        }
    }

    /// <summary>Adds to the progress, if the run is in the given phase.</summary>
    public void Advance(MigrationPhase phase, long versions, long bytes)
    {
        lock (_gate)
        {
            if (phase == _progress.Phase)
            {
                _progress = _progress with { Versions = _progress.Versions + versions, Bytes = _progress.Bytes + bytes };
                observer.OnProgress(_progress);
            }
        }
    }

    public void Count(Func<MigrationReport, MigrationReport> change)
    {
        lock (_gate)
        {
            Report = change(Report);
        }
    }

    public void Add(FindingKind kind, string item, string message) => Add(new Finding(kind, item, message));

    public void Add(Finding finding)
    {
        lock (_gate)
        {
            Report = finding.Kind switch
            {
                FindingKind.ObjectProblem => Report with { ObjectProblems = Report.ObjectProblems + 1 },
                FindingKind.SettingProblem => Report with { SettingProblems = Report.SettingProblems + 1 },
                FindingKind.ReplacedId => Report with { ReplacedIds = Report.ReplacedIds + 1 },
                _ => Report,
            };
            observer.OnFinding(finding);
        }
    }
}

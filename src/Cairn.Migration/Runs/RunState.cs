namespace Cairn.Migration.Runs;

/// <summary>Keeps the totals of a run, and passes findings and progress to the observer one call at a time.</summary>
internal sealed class RunState(MigrationOptions options, IMigrationObserver observer)
{
    private readonly Lock _gate = new();
    private MigrationProgress _progress;

    public MigrationOptions Options => options;

    public MigrationReport Report { get; private set; } = new();

    /// <summary>Whether Cairn was changed since the last run. It is set before anything is written.</summary>
    public bool IsAfterSwitch { get; set; }

    /// <summary>
    /// Whether the run lacks the permission to change anything, so that each pending change is a problem.
    /// </summary>
    public bool IsWithheld => IsAfterSwitch && !options.AllowsRunAfterSwitch;

    /// <summary>Whether the run takes all of its decisions, but writes nothing.</summary>
    public bool IsPreview => options.IsDryRun || IsWithheld;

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

    /// <summary>Counts a version that the run has written or deleted, or that a dry run would.</summary>
    public void CountChange(Func<MigrationReport, MigrationReport> change)
    {
        if (!IsWithheld)
        {
            Count(change);
        }
    }

    /// <summary>Names a change to a version. The action continues the words "The run".</summary>
    public void AddVersionChange(string item, string id, string action) =>
        Add(DescribeChange(FindingKind.ObjectProblem, item, action) with { VersionId = id });

    /// <summary>
    /// Names a change to a bucket, a setting or an identity. The action continues the words "The run".
    /// </summary>
    public void AddSettingChange(string item, string action) =>
        Add(DescribeChange(FindingKind.SettingProblem, item, action));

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

    private Finding DescribeChange(FindingKind problem, string item, string action) => IsWithheld
        ? new Finding(
            problem, item, options.Explain("It was left unchanged.", $"With --after-switch, the run {action}."))
        : new Finding(FindingKind.Change, item, $"The run {action}.");
}

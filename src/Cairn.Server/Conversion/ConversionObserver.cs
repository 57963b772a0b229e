using System.Diagnostics;
using Cairn.Cli.Output;
using Cairn.Http.Calls;
using Cairn.Migration.Runs;
using Cairn.Server.Composition;
using Microsoft.Extensions.Logging;

namespace Cairn.Server.Conversion;

/// <summary>Checks the free space for a conversion's plan, shows its progress, and writes its findings to the report.</summary>
internal sealed class ConversionObserver(Node node, TextWriter report, ILogger logger) : IMigrationObserver
{
    /// <summary>A wrong key causes a problem for every object, and the first few are enough to show the cause.</summary>
    private const int MaxLoggedProblems = 20;

    private static readonly TimeSpan ProgressPeriod = TimeSpan.FromSeconds(5);

    private readonly Stopwatch _sinceShown = new();
    private MigrationPhase? _shownPhase;
    private long _problems;

    public void OnPlan(MigrationPlan plan)
    {
        string status = $"MinIO's drives hold {plan.Buckets.Count:N0} buckets, {plan.Buckets.Sum(bucket => bucket.Versions):N0} versions "
            + $"and {plan.Users:N0} users. {plan.VersionsToCopy:N0} versions ({ByteSize.Format(plan.BytesToCopy)}) remain to be copied.";
        ConversionLog.Status(logger, status);
        SpaceCheck.Run(plan, node.Layout, node.Drives.Bays);
    }

    public void OnProgress(MigrationProgress progress)
    {
        if (progress.Phase == _shownPhase && _sinceShown.Elapsed < ProgressPeriod)
        {
            return;
        }

        _shownPhase = progress.Phase;
        _sinceShown.Restart();
        string done = progress.Phase == MigrationPhase.Planning
            ? $"listed {progress.Versions:N0} versions"
            : $"{(progress.Phase == MigrationPhase.Copying ? "copied" : "compared")} {progress.Versions:N0} of {progress.TotalVersions:N0} "
                + $"versions ({ByteSize.Format(progress.Bytes)} of {ByteSize.Format(progress.TotalBytes)})";
        string status = $"{ConversionRun.Reason} It has {done}.";
        node.Parts.Serving.Startup = new StartupState(status, RefusesClients: true);
        ConversionLog.Status(logger, status);
    }

    public void OnFinding(Finding finding)
    {
        bool isProblem = finding.Kind is FindingKind.ObjectProblem or FindingKind.SettingProblem;
        string text = SafeText.Of(finding.ToString());
        report.WriteLine($"{(isProblem ? "PROBLEM" : "note"),-8} {text}");
        if (isProblem && ++_problems <= MaxLoggedProblems)
        {
            ConversionLog.NotConverted(logger, text);
        }
    }
}

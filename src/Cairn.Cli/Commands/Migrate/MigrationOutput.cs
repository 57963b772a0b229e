using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cairn.Cli.Output;
using Cairn.Migration.Runs;

namespace Cairn.Cli.Commands.Migrate;

/// <summary>Prints a migration's plan, findings and summary to standard output, and its progress to standard error.</summary>
internal sealed class MigrationOutput(bool isJson) : IMigrationObserver, IDisposable
{
    /// <summary>Every version can have a note or a replaced ID, and so many lines would hide the problems.</summary>
    private const int MaxVersionNotes = 20;

    private readonly ProgressLine _line = new(Console.Error, Console.IsErrorRedirected);
    private readonly Stopwatch _sinceShown = Stopwatch.StartNew();
    private readonly Stopwatch _sincePlan = new();
    private long _versionNotes;

    public void Dispose() => _line.Dispose();

    public void OnPlan(MigrationPlan plan)
    {
        _sincePlan.Start();
        if (TryWriteJson("plan", plan, MigrationJson.Default.MigrationPlan))
        {
            return;
        }

        var table = new TextTable("BUCKET", "VERSIONS", "SIZE", "TO COPY", "SIZE TO COPY", "ONLY IN CAIRN");
        foreach (BucketPlan bucket in plan.Buckets)
        {
            table.Add(
                SafeText.Of(bucket.Name),
                $"{bucket.Versions:N0}",
                ByteSize.Format(bucket.Bytes),
                $"{bucket.VersionsToCopy:N0}",
                ByteSize.Format(bucket.BytesToCopy),
                $"{bucket.VersionsOnlyInTarget:N0}");
        }

        table.Write(Console.Out);
        Console.WriteLine($"Users: {plan.Users}, groups: {plan.Groups}, policies: {plan.Policies}, access keys: {plan.AccessKeys}\n");
    }

    public void OnProgress(MigrationProgress progress)
    {
        if (_sinceShown.Elapsed.TotalSeconds < 1)
        {
            return;
        }

        _sinceShown.Restart();
        _line.Show(progress.Phase switch
        {
            MigrationPhase.Planning => $"Planning: {progress.Versions:N0} versions, {ByteSize.Format(progress.Bytes)}",
            MigrationPhase.Copying => $"Copying: {progress.Versions:N0} of {progress.TotalVersions:N0} versions, "
                + $"{ByteSize.Format(progress.Bytes)} of {ByteSize.Format(progress.TotalBytes)}, "
                + $"{ByteSize.Format(progress.Bytes / Math.Max(1, _sincePlan.Elapsed.TotalSeconds))}/s",
            _ => $"Comparing: {progress.Versions:N0} of {progress.TotalVersions:N0} versions",
        });
    }

    public void OnFinding(Finding finding)
    {
        bool isProblem = finding.Kind is FindingKind.ObjectProblem or FindingKind.SettingProblem;
        bool isChange = finding.Kind == FindingKind.Change;
        bool isShown = isJson || isProblem || isChange || finding.VersionId is null
            || ++_versionNotes <= MaxVersionNotes;
        if (isShown && !TryWriteJson("finding", finding, MigrationJson.Default.Finding))
        {
            string label = isChange ? "change" : "note";
            Console.WriteLine($"{(isProblem ? "PROBLEM" : label),-8} {SafeText.Of(finding.ToString())}");
        }
    }

    public void WriteSummary(MigrationReport report, bool isDryRun)
    {
        if (TryWriteJson("summary", report, MigrationJson.Default.MigrationReport))
        {
            return;
        }

        if (_versionNotes > MaxVersionNotes)
        {
            Console.WriteLine($"Only {MaxVersionNotes} of {_versionNotes:N0} notes about versions are shown. To list all, pass --json.");
        }

        Console.WriteLine(
            $"Versions: {report.CopiedVersions:N0} copied ({ByteSize.Format(report.CopiedBytes)}), {report.UpdatedVersions:N0} updated, "
            + $"{report.DeletedVersions:N0} deleted, {report.EqualVersions:N0} equal on both sides, {report.ReplacedIds:N0} with a new ID");
        if (isDryRun)
        {
            Console.WriteLine("This was a dry run. Nothing was changed.");
            return;
        }

        Console.WriteLine(report.IsComplete
            ? "The migration is complete."
            : $"The migration is not complete. Problems with objects: {report.ObjectProblems:N0}. "
                + $"Problems with settings or identities: {report.SettingProblems:N0}.");
    }

    /// <summary>Clears the progress line, and then writes the value if the output is JSON.</summary>
    private bool TryWriteJson<T>(string name, T value, JsonTypeInfo<T> type)
    {
        _line.Dispose();
        if (isJson)
        {
            Console.WriteLine($$"""{"{{name}}":{{JsonSerializer.Serialize(value, type)}}}""");
        }

        return isJson;
    }
}

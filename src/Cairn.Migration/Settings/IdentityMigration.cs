using System.Net;
using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Migration.Import;
using Cairn.Migration.Runs;

namespace Cairn.Migration.Settings;

/// <summary>Runs the import of identities as part of a migration, and turns its outcomes into findings.</summary>
internal sealed class IdentityMigration(
    ExportedFiles files, string? rootUser, S3ClientOptions target, AdminClient admin, RunState run)
{
    /// <summary>
    /// Returns a clause that says what was changed in Cairn since the last run, or null if nothing shows a change.
    /// </summary>
    public async Task<string?> FindChangeAsync(CancellationToken cancellationToken)
    {
        var report = new ImportReport((_, _, _) => { }) { IsDryRun = true, AllowsRunAfterSwitch = true };
        try
        {
            await CreateImport(report, []).RunAsync(files, cancellationToken);
        }
        catch (AdminException refusal) when (refusal.Status < HttpStatusCode.InternalServerError)
        {
            // The import itself runs into the same refusal and reports it.
        }

        return report.ChangeInTarget;
    }

    public async Task RunAsync(IReadOnlyList<string> namesakeBuckets, CancellationToken cancellationToken)
    {
        // The switch may also happen during the hours between the plan and this step.
        var report = new ImportReport(Record)
        {
            IsDryRun = run.IsPreview,
            AllowsRunAfterSwitch = run.IsWithheld || run.Options.AllowsRunAfterSwitch || run.Options.IsConversion,
        };
        try
        {
            await CreateImport(report, namesakeBuckets).RunAsync(files, cancellationToken);
        }
        catch (AdminException refusal)
        {
            run.Add(FindingKind.SettingProblem, "users and policies", refusal.Message);
        }
    }

    private IdentityImport CreateImport(ImportReport report, IReadOnlyList<string> namesakeBuckets) =>
        new(target, admin, report) { RootUser = rootUser, Migration = run.Options, NamesakeBuckets = namesakeBuckets };

    private void Record(ImportOutcome outcome, string name, string text)
    {
        switch (outcome)
        {
            case ImportOutcome.Imported:
                run.AddSettingChange(name, "copies this from the source");
                break;
            case ImportOutcome.Refused:
                run.Add(FindingKind.SettingProblem, name, text);
                break;
            case ImportOutcome.Note:
                run.Add(FindingKind.Note, name.Length > 0 ? name : "users and policies", text);
                break;
        }
    }
}

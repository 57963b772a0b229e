using Cairn.Client.Settings;
using Cairn.Migration.History;
using Cairn.Migration.Runs;
using Cairn.Migration.Settings;
using Cairn.Migration.Sources;
using Cairn.Migration.Versions;

namespace Cairn.Migration.Buckets;

/// <summary>
/// Decides from a bucket's history whether a run may change the bucket, and keeps that history current.
/// </summary>
internal sealed class BucketGuard(
    SourceBucket original, TargetBucket target, SettingMigration settings, MigrationHistory history, RunState run)
{
    private readonly SettingHistory _settings = new(original.Name, settings, history);

    private string Item => $"bucket {original.Name}";

    public BucketSurvey Survey { get; } = new(target, history.Record);

    /// <summary>The target's versions, as the comparison leaves them.</summary>
    public ListingDigest Result { get; set; } = new();

    public bool HasHistory => history.IsAvailable;

    private bool HasOtherSource => history.Record.SourceCreated is { } created
        && created.ToUnixTimeSeconds() != original.Created.ToUnixTimeSeconds();

    /// <summary>
    /// Reports a bucket that only shares its name with the source's, and returns whether the run must skip it.
    /// </summary>
    public bool RefuseNamesake()
    {
        // The policy of one source would apply to the objects of the other.
        bool isNamesake = Survey.IsNamesake
            || (HasOtherSource && settings.SourceNames.Contains(BucketSettingTable.Policy));
        if (!run.Options.IsConversion && isNamesake
            && !(run.Options.AllowsRunAfterSwitch && run.Options.Buckets.Count > 0))
        {
            run.Add(FindingKind.ObjectProblem, Item, run.Options.Explain(
                "Cairn has another bucket of this name, which was left unchanged.",
                $"To copy into it anyway, pass --bucket {original.Name} --after-switch."));
            return true;
        }

        if (isNamesake || HasOtherSource)
        {
            run.Add(FindingKind.Note, Item, "It already has objects from elsewhere in Cairn, which are kept.");
        }

        return false;
    }

    /// <summary>
    /// Returns a clause that says what was changed in Cairn since the last run, or null if nothing shows a change.
    /// </summary>
    public async Task<string?> FindChangeAsync(bool exists, CancellationToken cancellationToken)
    {
        if (!exists)
        {
            return history.Contains(Item) ? $"the {Item} was removed" : null;
        }

        if (await _settings.FindRemovedAsync(cancellationToken) is [string removed, ..])
        {
            return $"the setting {removed} of the {Item} was removed";
        }

        bool? hasLifecycle = await _settings.HasAsync(BucketSettingTable.Lifecycle, cancellationToken);
        return Survey.FindChange(hasLifecycle == true);
    }

    /// <summary>
    /// Withdraws the digest of the listing, so that an interrupted run's own writes do not look like a client's.
    /// </summary>
    public async Task BeginAsync(CancellationToken cancellationToken)
    {
        history.Add(Item);
        history.Record = history.Record with
        {
            SourceCreated = original.Created,
            Listing = null,
            CopiedUntil = HasOtherSource ? null : history.Record.CopiedUntil,
        };
        await history.SaveAsync(cancellationToken);
    }

    public async Task RecordObjectsAsync(bool areEqual, CancellationToken cancellationToken)
    {
        // The date comes from the plan, because the comparison may have missed versions that were written while it ran.
        history.Record = history.Record with
        {
            Listing = Result.ToString(),
            CopiedUntil = areEqual ? Survey.Newest : history.Record.CopiedUntil,
        };
        await history.SaveAsync(cancellationToken);
    }

    public async Task RecordSettingsAsync(CancellationToken cancellationToken)
    {
        if (await _settings.RecordAsync(cancellationToken))
        {
            await history.SaveAsync(cancellationToken);
        }
    }
}

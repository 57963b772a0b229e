using System.Net;
using Cairn.Client.S3;
using Cairn.Migration.Runs;
using Cairn.Migration.Sources;
using Cairn.Migration.Versions;
using Cairn.Primitives.Scheduling;

namespace Cairn.Migration.Buckets;

/// <summary>Brings one key of the target up to date, and compares it if the run is in its last pass.</summary>
/// <remarks>
/// Invariant: a copy is deleted only if a second listing confirms that the source lacks it, and the key's other versions have arrived.
/// Failure: a version that fails does not stop the others. Only the comparison reports it, after trying once more. An exception means
/// that one side is unavailable or full.
/// </remarks>
internal sealed class KeySync(BucketMigration bucket, KeyPair pair, RunState run)
{
    /// <summary>The limit for restarting a failed transfer or a key that changed. Single requests have their own retries.</summary>
    private const int MaxAttempts = 3;

    private readonly List<Finding> _findings = [];
    private readonly HashSet<string> _failedIds = [];

    /// <summary>
    /// The IDs of the target's versions that this attempt has written or deleted, or that a preview would have.
    /// </summary>
    private readonly HashSet<string> _changedIds = [];

    private KeyPair _pair = pair;
    private int _attempt;

    /// <summary>How often the key is listed again because it has changed, before that counts as a failure.</summary>
    public int MaxListings { get; init; } = MaxAttempts;

    /// <summary>Whether a version could not be copied, deleted or compared.</summary>
    public bool HasFailed => _failedIds.Count > 0;

    private string Key => _pair.Source.Key;

    public async Task RunAsync(bool compares, CancellationToken cancellationToken)
    {
        for (_attempt = 1; ; _attempt++)
        {
            try
            {
                await AttemptAsync(compares, cancellationToken);
                return;
            }
            catch (SourceChangedException)
            {
                _findings.Clear();
                _failedIds.Clear();
                _changedIds.Clear();
                _pair = await bucket.RefreshAsync(_pair, cancellationToken);
            }
        }
    }

    private async Task AttemptAsync(bool compares, CancellationToken cancellationToken)
    {
        KeyPlan plan = await bucket.PlanKeyAsync(_pair, cancellationToken);
        if (plan.Extra.Count > 0 || (compares && plan.HasDifferences && !run.IsPreview))
        {
            _pair = await bucket.RefreshAsync(_pair, cancellationToken);
            plan = await bucket.PlanKeyAsync(_pair, cancellationToken);
        }

        VersionPlacement? placement = null;
        foreach (VersionPlan version in plan.Missing)
        {
            await TryAsync(version.Source.Id, () => CopyAsync(version), cancellationToken);
        }

        await DeleteExtraAsync(plan, cancellationToken);
        if (!compares)
        {
            return;
        }

        SourceKey copies =
            _pair.Target with { Versions = [.. _pair.Target.Versions.Where(copy => !_changedIds.Contains(copy.Id))] };
        if (plan.HasDifferences && !run.IsPreview)
        {
            copies = await bucket.Target.Listing.ListKeyAsync(Key, cancellationToken);
        }

        await CompareAsync(new KeyPlan(plan.Versions, copies), cancellationToken);
        bucket.Guard.Result.Add(copies);

        async Task CopyAsync(VersionPlan version)
        {
            placement ??= new VersionPlacement(bucket.Target, plan);
            var sync = new VersionSync(bucket.Target, await placement.PlaceAsync(version, cancellationToken), run);
            if (await sync.CopyAsync(plan.FindListed(version), cancellationToken))
            {
                _changedIds.Add(version.Id);
            }
        }
    }

    // Versions go before delete markers. A marker stays as long as it hides a version that stays.
    private async Task DeleteExtraAsync(KeyPlan plan, CancellationToken cancellationToken)
    {
        List<SourceVersion> kept = [];
        foreach (SourceVersion extra in plan.Extra.OrderBy(version => version.IsDeleteMarker))
        {
            await TryAsync(extra.Id, () => DeleteOrKeepAsync(extra), cancellationToken);
        }

        SourceVersion? latest = _pair.Target.Versions.FirstOrDefault(version => !_changedIds.Contains(version.Id));
        foreach (SourceVersion extra in kept)
        {
            if (extra == latest && plan.Versions is [.., { Source.IsDeleteMarker: false } current]
                && extra.Modified.ToUnixTimeSeconds() >= current.Modified.ToUnixTimeSeconds())
            {
                Add(FindingKind.ObjectProblem, extra.Id, "It exists only in Cairn and hides the source's current version. It was kept.");
            }
            else
            {
                Add(FindingKind.Note, extra.Id, "It exists only in Cairn and was kept.");
            }
        }

        async Task DeleteOrKeepAsync(SourceVersion extra)
        {
            bool mayBeCopy = extra.Id == SourceVersion.NullId || VersionPlan.IsUuid(extra.Id);
            TargetVersion? copy = mayBeCopy ? await bucket.Target.FindAsync(Key, extra.Id, cancellationToken) : null;
            bool isOwn = extra.IsDeleteMarker
                ? VersionPlan.IsUuid(extra.Id) && kept.TrueForAll(version => version.IsDeleteMarker)
                : copy is { IsUntouchedCopy: true };
            if (isOwn && bucket.Deletes && _pair.Source.Problems.Count == 0 && _failedIds.Count == 0)
            {
                await DeleteAsync(extra.Id, copy, cancellationToken);
            }
            else
            {
                kept.Add(extra);
            }
        }
    }

    private async Task DeleteAsync(string id, TargetVersion? copy, CancellationToken cancellationToken)
    {
        if (copy is { Properties.IsProtected: true })
        {
            throw new InvalidDataException(
                "The source no longer has this version, but object lock protects its copy, which was kept.");
        }

        if (!run.IsPreview && copy is null)
        {
            await bucket.Target.DeleteMarkerAsync(Key, id, cancellationToken);
        }
        else if (!run.IsPreview)
        {
            await bucket.Target.DeleteAsync(copy!, cancellationToken);
        }

        _changedIds.Add(id);
        run.CountChange(sum => sum with { DeletedVersions = sum.DeletedVersions + 1 });
        run.AddVersionChange(
            $"{bucket.Target.Name}/{Key}", id, "deletes this copy, because the source no longer has the version");
    }

    private async Task CompareAsync(KeyPlan plan, CancellationToken cancellationToken)
    {
        int equal = 0;
        foreach (VersionPlan version in plan.Versions.Where(version => !_failedIds.Contains(version.Source.Id)))
        {
            await TryAsync(version.Source.Id, () => CompareVersionAsync(version), cancellationToken);
        }

        if (!plan.IsInOrder && _failedIds.Count == 0)
        {
            Add(FindingKind.ObjectProblem, id: null, run.Options.Explain(
                "The versions are in another order in Cairn.",
                "Delete them there and migrate again with --after-switch."));
        }

        foreach (string problem in _pair.Source.Problems)
        {
            Add(FindingKind.ObjectProblem, id: null, problem);
        }

        foreach (string note in _pair.Source.Notes)
        {
            Add(FindingKind.Note, id: null, note);
        }

        _findings.ForEach(run.Add);
        run.Count(sum => sum with { EqualVersions = sum.EqualVersions + equal });
        run.Advance(MigrationPhase.Comparing, plan.Versions.Count, plan.Versions.Sum(version => version.Source.Size));

        async Task CompareVersionAsync(VersionPlan version)
        {
            var sync = new VersionSync(bucket.Target, version, run);
            bool isPredicted = run.IsPreview && _changedIds.Contains(version.Id);
            SourceVersion? listed = plan.FindListed(version);
            foreach (string note in isPredicted ? [] : await sync.CompareAsync(listed, cancellationToken))
            {
                Add(FindingKind.Note, version.Source.Id, note);
            }

            if (version.Id != version.Source.Id)
            {
                Add(FindingKind.ReplacedId, version.Source.Id, $"Its version ID in Cairn is {version.Id}.", version.Id);
            }

            equal += isPredicted && run.IsWithheld ? 0 : 1;
        }
    }

    private async Task TryAsync(string id, Func<Task> work, CancellationToken cancellationToken)
    {
        var backoff = new Backoff(4 * run.Options.RetryDelay, TimeSpan.FromMinutes(1));
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                await work();
                return;
            }
            catch (Exception failure) when (attempt < MaxAttempts
                && failure is IOException or HttpRequestException or S3Exception { IsTransient: true })
            {
                // If a whole side is unavailable, this listing waits for it or ends the run. Otherwise every object would be reported.
                await Task.Delay(backoff.After(attempt), cancellationToken);
                await bucket.RefreshAsync(_pair, cancellationToken);
            }
            catch (Exception failure) when (ConcernsOneVersion(failure))
            {
                _failedIds.Add(id);
                Add(FindingKind.ObjectProblem, id, failure is S3Exception ? $"Cairn returned {failure.Message}" : failure.Message);
                return;
            }
        }
    }

    private bool ConcernsOneVersion(Exception failure) => failure switch
    {
        SourceChangedException => _attempt >= MaxListings,
        S3Exception { RejectsCredentials: true } => false,
        S3Exception refusal => refusal.Status is not (HttpStatusCode.InsufficientStorage or HttpStatusCode.ServiceUnavailable),
        _ => failure is InvalidDataException or IOException or HttpRequestException or UnauthorizedAccessException,
    };

    private void Add(FindingKind kind, string? id, string message, string? newId = null) =>
        _findings.Add(new Finding(kind, $"{bucket.Target.Name}/{Key}", message) { VersionId = id, NewVersionId = newId });
}

using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Migration.Buckets;
using Cairn.Migration.History;
using Cairn.Migration.Import;
using Cairn.Migration.Runs;
using Cairn.Migration.Servers;
using Cairn.Migration.Settings;
using Cairn.Migration.Sources;
using Cairn.Migration.Versions;

namespace Cairn.Migration;

/// <summary>Copies another store into Cairn.</summary>
/// <remarks>
/// Purpose: a run (1) plans, (2) copies the versions whose listings differ, (3) compares every version, and (4) copies the bucket
/// settings and then the identities, so that no user gets access before a bucket policy that restricts it is in place.
/// Invariants: a run keeps no state outside the target, so the next run continues after any interruption. If the plan
/// shows that someone has changed the target since the last run, the run writes nothing unless the user allows it.
/// See: docs/migrate/migrate.md.
/// </remarks>
public static class Migrator
{
    /// <summary>The backoffs between so many attempts add up to about five seconds.</summary>
    private const int TargetAttempts = 6;

    /// <exception cref="IOException">The run cannot continue, because one side is unavailable or the target is full.</exception>
    public static async Task<MigrationReport> RunAsync(
        IMigrationSource source,
        S3ClientOptions target,
        MigrationOptions options,
        IMigrationObserver observer,
        CancellationToken cancellationToken)
    {
        var run = new RunState(options, observer);
        target = target with { MaxAttempts = TargetAttempts, MaxConnections = 2 * options.Concurrency };
        try
        {
            await RunPhasesAsync(source, target, run, observer, cancellationToken);
        }
        catch (Exception failure) when (failure is S3Exception or AdminException or HttpRequestException)
        {
            throw new IOException($"A request to Cairn failed ({failure.GetBaseException().Message}).", failure);
        }
        catch (InvalidDataException failure)
        {
            throw new IOException(failure.Message, failure);
        }

        return run.Report with { IsComplete = !options.IsDryRun && run.Report is { ObjectProblems: 0, SettingProblems: 0 } };
    }

    private static async Task RunPhasesAsync(
        IMigrationSource source, S3ClientOptions target, RunState run, IMigrationObserver observer, CancellationToken cancellationToken)
    {
        MigrationOptions options = run.Options;
        using var client = new S3Client(target);
        using var admin = new AdminClient(target);
        using var reader = new ServerReader(target, options.RetryDelay);
        IReadOnlyList<S3Bucket> present = await client.ListBucketsAsync(cancellationToken);
        if (S3Source.IsMinio(await reader.ReadHeadersAsync(new S3Request(HttpMethod.Get), cancellationToken)))
        {
            // Both products listen on the same port by default, and MinIO would accept the writes.
            throw new IOException(
                options.Explain(
                    $"The target {target.Endpoint} is a MinIO server.", "Set --endpoint to the URL of Cairn."));
        }

        SourceCatalog catalog = await source.ReadCatalogAsync(cancellationToken);
        List<string> notes = [.. catalog.Notes];
        ExportedFiles files = DisabledGroups.Apply(
            ExportedFiles.OfIdentities(catalog.Identities.Where(_ => options.CopiesIdentities)), notes.Add);
        catalog = catalog with { Notes = notes };
        IdentityMigration? identities = files.HasIdentities ? new(files, catalog.RootUser, target, admin, run) : null;
        List<BucketMigration> buckets = [];
        foreach (SourceBucket bucket in catalog.Buckets.Where(bucket => options.Includes(bucket.Name)))
        {
            var copy = new TargetBucket(bucket, client, reader);
            var settings = new SettingMigration(bucket, client, admin, run);
            MigrationHistory history = await MigrationHistory.ReadAsync(admin, bucket.Name, cancellationToken);
            var guard = new BucketGuard(bucket, copy, settings, history, run);
            bool deletes = options.Deletes && catalog.Unreadable.Count == 0;
            buckets.Add(new BucketMigration(source, bucket, copy, settings, guard, run) { Deletes = deletes });
        }

        run.Begin(MigrationPhase.Planning, 0, 0); // (1)
        List<BucketPlan> plans = [];
        await ForEachAsync(async bucket => plans.Add(await bucket.PlanAsync(cancellationToken)));
        var plan = new MigrationPlan(plans, Count("users.json"), Count("groups.json"), Count("policies.json"), Count("svcaccts.json"));
        observer.OnPlan(plan);
        ReportCatalog(catalog, present, run);
        await ReviewAsync(plan, buckets, identities, run, cancellationToken);

        run.Begin(MigrationPhase.Copying, plan.VersionsToCopy, plan.BytesToCopy); // (2)
        await ForEachAsync(bucket => bucket.CopyAsync(cancellationToken));
        run.Begin(MigrationPhase.Comparing, plans.Sum(bucket => bucket.Versions), plans.Sum(bucket => bucket.Bytes)); // (3)
        await ForEachAsync(bucket => bucket.CompareAsync(cancellationToken));
        await ForEachAsync(bucket => bucket.FinishAsync(cancellationToken)); // (4)
        if (identities is not null && await AreProtectedAsync(buckets, run, cancellationToken))
        {
            string[] namesakes = [.. buckets.Where(bucket => bucket.IsNamesake).Select(bucket => bucket.Target.Name)];
            await identities.RunAsync(namesakes, cancellationToken);
        }

        int Count(string file) => files.ReadIdentities(file).Count;

        async Task ForEachAsync(Func<BucketMigration, Task> pass)
        {
            foreach (BucketMigration bucket in buckets)
            {
                await pass(bucket);
            }
        }
    }

    /// <summary>Reports what the plan has shown, and decides whether the run comes after the switch.</summary>
    private static async Task ReviewAsync(
        MigrationPlan plan,
        List<BucketMigration> buckets,
        IdentityMigration? identities,
        RunState run,
        CancellationToken cancellationToken)
    {
        MigrationOptions options = run.Options;
        bool isEmpty = plan is { Buckets.Count: 0, Users: 0, Groups: 0, AccessKeys: 0 };
        if (isEmpty && options is { Buckets.Count: 0, IsConversion: false, Guard.AllowsEmptySource: false })
        {
            run.Add(FindingKind.ObjectProblem, "source", options.Explain(
                "It has no buckets and no users.",
                "Check its address and credentials. If it is empty, pass --allow-empty-source."));
        }

        if (!buckets.TrueForAll(bucket => bucket.Guard.HasHistory))
        {
            run.Add(FindingKind.Note, "buckets", MigrationHistory.Unavailable);
        }

        // Clients usually switch together, so a change in one bucket protects the others too.
        string? change = null;
        foreach (BucketMigration bucket in buckets)
        {
            string? found = await bucket.ReviewAsync(cancellationToken);
            change ??= found;
        }

        if (change is null && identities is not null && !options.IsConversion)
        {
            change = await identities.FindChangeAsync(cancellationToken);
        }

        run.IsAfterSwitch = change is not null && !options.IsConversion;
        if (run.IsWithheld)
        {
            run.Add(FindingKind.Note, "Cairn", options.Explain(
                $"It is in use: since an earlier run, {change}. This run changes nothing, because it could "
                + "undo such work.",
                "To make the changes listed below anyway, pass --after-switch. To migrate only what has not "
                + "been switched, pass --bucket and --no-identities."));
        }
        else if (run.IsAfterSwitch)
        {
            run.Add(
                FindingKind.Note,
                "Cairn",
                $"It is in use: since an earlier run, {change}. This run lists each of its changes.");
        }
    }

    private static async Task<bool> AreProtectedAsync(
        List<BucketMigration> buckets, RunState run, CancellationToken cancellationToken)
    {
        foreach (BucketMigration bucket in buckets)
        {
            if (await bucket.Settings.IsUnprotectedAsync(cancellationToken))
            {
                run.Add(FindingKind.SettingProblem, "users and policies", run.Options.Explain(
                    $"They were not copied, because the bucket {bucket.Target.Name} lacks its policy, which may "
                    + "deny access.",
                    "Give the bucket a policy with the same Deny statements in Cairn, and migrate again."));
                return false;
            }
        }

        return true;
    }

    private static void ReportCatalog(SourceCatalog catalog, IReadOnlyList<S3Bucket> present, RunState run)
    {
        foreach (UnreadableItem item in catalog.Unreadable)
        {
            run.Add(FindingKind.SettingProblem, item.Name, item.Reason);
        }

        foreach (string note in catalog.Notes)
        {
            run.Add(FindingKind.Note, "source", note);
        }

        string[] names = [.. catalog.Buckets.Select(bucket => bucket.Name)];
        foreach (string name in run.Options.Buckets.Except(names))
        {
            run.Add(FindingKind.ObjectProblem, $"bucket {name}", "The source does not list this bucket.");
        }

        foreach (string name in present.Select(bucket => bucket.Name).Where(run.Options.Includes).Except(names))
        {
            run.Add(FindingKind.Note, $"bucket {name}", "It exists only in Cairn and was kept.");
        }
    }
}

using Cairn.Client.Admin;
using Cairn.Client.S3;
using Cairn.Migration.Buckets;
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
/// Invariant: a run keeps no state outside the target, so the next run continues after any interruption.
/// See: docs/operating/migrate.md.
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
        catch (Exception failure) when (failure is S3Exception or HttpRequestException)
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
            throw new IOException($"The target {target.Endpoint} is a MinIO server. Set --endpoint to the URL of Cairn.");
        }

        SourceCatalog catalog = await source.ReadCatalogAsync(cancellationToken);
        if (options.CopiesIdentities)
        {
            catalog = DisabledGroups.Apply(catalog);
        }

        var identities = ExportedFiles.OfIdentities(catalog.Identities.Where(_ => options.CopiesIdentities));
        BucketMigration[] buckets =
        [
            .. from bucket in catalog.Buckets
               where options.Includes(bucket.Name)
               select new BucketMigration(source, new TargetBucket(bucket, client, reader), new(bucket, client, admin, run), run)
               {
                   Deletes = options.Deletes && catalog.Unreadable.Count == 0,
               },
        ];

        run.Begin(MigrationPhase.Planning, 0, 0); // (1)
        List<BucketPlan> plans = [];
        await ForEachAsync(async bucket => plans.Add(await bucket.PlanAsync(cancellationToken)));
        var plan = new MigrationPlan(plans, Count("users.json"), Count("groups.json"), Count("policies.json"), Count("svcaccts.json"));
        observer.OnPlan(plan);
        ReportCatalog(catalog, present, run);
        if (options.IsDryRun)
        {
            return;
        }

        run.Begin(MigrationPhase.Copying, plan.VersionsToCopy, plan.BytesToCopy); // (2)
        await ForEachAsync(bucket => bucket.CopyAsync(cancellationToken));
        run.Begin(MigrationPhase.Comparing, plans.Sum(bucket => bucket.Versions), plans.Sum(bucket => bucket.Bytes)); // (3)
        await ForEachAsync(bucket => bucket.CompareAsync(cancellationToken));
        await ForEachAsync(bucket => bucket.FinishAsync(cancellationToken)); // (4)
        if (identities.HasIdentities && await AreProtectedAsync(buckets, run, cancellationToken))
        {
            await new IdentityMigration(identities, target, admin, run).RunAsync(catalog.RootUser, cancellationToken);
        }

        int Count(string file) => identities.ReadIdentities(file).Count;

        async Task ForEachAsync(Func<BucketMigration, Task> pass)
        {
            foreach (BucketMigration bucket in buckets)
            {
                await pass(bucket);
            }
        }
    }

    private static async Task<bool> AreProtectedAsync(BucketMigration[] buckets, RunState run, CancellationToken cancellationToken)
    {
        foreach (BucketMigration bucket in buckets)
        {
            if (await bucket.Settings.IsUnprotectedAsync(cancellationToken))
            {
                run.Add(
                    FindingKind.SettingProblem,
                    "users and policies",
                    $"They were not copied, because the bucket {bucket.Target.Name} lacks its policy, which may deny access. "
                    + "Give the bucket a policy with the same Deny statements in Cairn, and migrate again.");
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

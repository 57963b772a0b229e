using System.Net;
using Cairn.Client.S3;
using Cairn.Migration.Runs;
using Cairn.Migration.Settings;
using Cairn.Migration.Sources;
using Cairn.Migration.Versions;

namespace Cairn.Migration.Buckets;

/// <summary>The three passes over one bucket. Each pass merges the listings of both sides, so memory does not grow with the keys.</summary>
/// <remarks>Failure: a bucket that cannot be listed or created is reported, and its remaining passes are skipped.</remarks>
internal sealed class BucketMigration(IMigrationSource source, TargetBucket target, SettingMigration settings, RunState run)
{
    private bool _hasFailed;
    private bool _hasDifferences;
    private bool _areObjectsEqual;

    public TargetBucket Target => target;

    public SettingMigration Settings => settings;

    /// <summary>Whether copies may be deleted. It turns false if part of the source is unreadable, which looks like a deletion.</summary>
    public required bool Deletes { get; set; }

    public async Task<BucketPlan> PlanAsync(CancellationToken cancellationToken)
    {
        BucketPlan sum = new(target.Name, 0, 0, 0, 0, 0);
        await TryAsync(async () =>
        {
            await foreach (KeyPair pair in ListAsync(await target.Client.HasBucketAsync(target.Name, cancellationToken), cancellationToken))
            {
                KeyPlan key = await PlanKeyAsync(pair, cancellationToken);
                long bytes = key.Versions.Sum(version => version.Source.Size);
                sum = new BucketPlan(
                    target.Name,
                    sum.Versions + key.Versions.Count,
                    sum.Bytes + bytes,
                    sum.VersionsToCopy + key.Missing.Count,
                    sum.BytesToCopy + key.Missing.Sum(version => version.Source.Size),
                    sum.VersionsOnlyInTarget + key.Extra.Count);
                _hasDifferences |= key.HasDifferences;
                run.Advance(MigrationPhase.Planning, key.Versions.Count, bytes);
                foreach (string problem in run.Options.IsDryRun ? pair.Source.Problems : [])
                {
                    run.Add(FindingKind.ObjectProblem, $"{target.Name}/{pair.Source.Key}", problem);
                }
            }
        });

        // A user who has emptied the old bucket after the move must not lose the only remaining copies.
        if (Deletes && !_hasFailed && sum is { Versions: 0, VersionsOnlyInTarget: > 0 })
        {
            Deletes = false;
            Report("The source bucket is empty, so nothing was deleted from Cairn. Empty the bucket there too, or pass --no-delete.");
        }

        return sum;
    }

    public Task CopyAsync(CancellationToken cancellationToken) => TryAsync(async () =>
    {
        await settings.PrepareAsync(cancellationToken);
        if (_hasDifferences)
        {
            await settings.AdmitWritesAsync(cancellationToken);
            await SyncAsync(compares: false, cancellationToken);
        }
    });

    public Task CompareAsync(CancellationToken cancellationToken) => TryAsync(async () =>
    {
        MigrationReport before = run.Report;
        await SyncAsync(compares: true, cancellationToken);
        long late = run.Report.CopiedVersions - before.CopiedVersions + run.Report.DeletedVersions - before.DeletedVersions;
        if (late > 0)
        {
            Report($"The comparison still had versions to copy or delete ({late}). Stop all writes to the source and migrate again.");
        }

        _areObjectsEqual = run.Report.ObjectProblems == before.ObjectProblems;
    });

    public Task FinishAsync(CancellationToken cancellationToken) =>
        TryAsync(() => settings.FinishAsync(_areObjectsEqual, cancellationToken));

    public async Task<KeyPair> RefreshAsync(KeyPair pair, CancellationToken cancellationToken) => new(
        await source.RefreshAsync(target.Name, pair.Source, cancellationToken),
        await target.Listing.ListKeyAsync(pair.Source.Key, cancellationToken));

    public async Task<KeyPlan> PlanKeyAsync(KeyPair pair, CancellationToken cancellationToken) =>
        new(VersionPlan.PlanAll(pair.Source, await HasLockedNullVersionAsync(pair.Source, cancellationToken)), pair.Target);

    private async Task<bool> HasLockedNullVersionAsync(SourceKey key, CancellationToken cancellationToken)
    {
        try
        {
            return settings.HasLock
                && key.Versions.FirstOrDefault(version => version is { Id: SourceVersion.NullId, IsDeleteMarker: false }) is { } found
                && new VersionProperties(await found.DescribeAsync(cancellationToken)).IsLocked;
        }
        catch (Exception failure) when (failure is InvalidDataException or SourceChangedException)
        {
            // Copying or comparing the version runs into the same failure and reports it.
            return false;
        }
    }

    private IAsyncEnumerable<KeyPair> ListAsync(bool targetExists, CancellationToken cancellationToken) => KeyPair.MergeAsync(
        source.ListKeysAsync(target.Name, cancellationToken).Select(key =>
        {
            Deletes &= key.Problems.Count == 0;
            return key;
        }),
        targetExists ? target.Listing.ListKeysAsync(cancellationToken) : AsyncEnumerable.Empty<SourceKey>(),
        cancellationToken);

    private Task SyncAsync(bool compares, CancellationToken cancellationToken) => Parallel.ForEachAsync(
        ListAsync(targetExists: true, cancellationToken),
        new ParallelOptions { MaxDegreeOfParallelism = run.Options.Concurrency, CancellationToken = cancellationToken },
        async (pair, token) => await new KeySync(this, pair, run).RunAsync(compares, token));

    private async Task TryAsync(Func<Task> pass)
    {
        try
        {
            await (_hasFailed ? Task.CompletedTask : pass());
        }
        catch (Exception failure) when (failure is InvalidDataException or S3Exception { Status: < HttpStatusCode.InternalServerError })
        {
            _hasFailed = true;
            Report($"The bucket was not migrated completely. {(failure is S3Exception ? "Cairn returned " : "")}{failure.Message}");
        }
    }

    private void Report(string message) => run.Add(FindingKind.ObjectProblem, $"bucket {target.Name}", message);
}

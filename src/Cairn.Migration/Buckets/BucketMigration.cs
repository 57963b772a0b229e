using System.Net;
using Cairn.Client.Copying;
using Cairn.Client.S3;
using Cairn.Migration.Runs;
using Cairn.Migration.Settings;
using Cairn.Migration.Sources;
using Cairn.Migration.Versions;
using Cairn.Tables.Backups;

namespace Cairn.Migration.Buckets;

/// <summary>The three passes over one bucket. Each pass merges the listings of both sides, so memory does not grow with the keys.</summary>
/// <remarks>Failure: a bucket that cannot be listed or created is reported, and its remaining passes are skipped.</remarks>
internal sealed class BucketMigration(
    IMigrationSource source,
    SourceBucket original,
    TargetBucket target,
    SettingMigration settings,
    BucketGuard guard,
    RunState run)
{
    /// <summary>Enough to recognize a pattern among the keys that may hide others.</summary>
    private const int MaxNamedKeys = 10;

    private readonly List<string> _deletedKeys = [];
    private long _deletedKeyCount;
    private bool _exists;
    private bool _isSkipped;
    private bool _hasDifferences;
    private bool _areObjectsEqual;
    private bool _holdsTables;

    public TargetBucket Target => target;

    public SettingMigration Settings => settings;

    public BucketGuard Guard => guard;

    /// <summary>Whether copies may be deleted. It turns false if part of the source is unreadable, which looks like a deletion.</summary>
    public required bool Deletes { get; set; }

    /// <summary>
    /// Whether the target's bucket only shares its name with the source's, so that the run leaves it alone.
    /// </summary>
    public bool IsNamesake { get; private set; }

    public async Task<BucketPlan> PlanAsync(CancellationToken cancellationToken)
    {
        BucketPlan sum = new(target.Name, 0, 0, 0, 0, 0);
        await TryAsync(async () =>
        {
            _exists = await target.Client.HasBucketAsync(target.Name, cancellationToken);
            await foreach (KeyPair pair in ListAsync(KeyRange.All, cancellationToken))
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
                await guard.Survey.ObserveAsync(pair, key, cancellationToken);
                if (original.HidesNestedKeys
                    && pair.Source is { Versions: [{ IsDeleteMarker: true }, ..], Key: [.., not '/'] }
                    && ++_deletedKeyCount <= MaxNamedKeys)
                {
                    _deletedKeys.Add(pair.Source.Key);
                }

                run.Advance(MigrationPhase.Planning, key.Versions.Count, bytes);
            }
        });

        if (Deletes && !_isSkipped && !guard.Survey.IsNamesake
            && run.Options.Guard.FindRefusal(sum.Versions, sum.VersionsOnlyInTarget) is { } refusal)
        {
            Deletes = false;
            Report(run.Options.Explain(
                "Only Cairn has objects in this bucket.",
                $"{char.ToUpperInvariant(refusal[0])}{refusal[1..]}, or pass --no-delete."));
        }

        return sum;
    }

    /// <summary>Reports what the plan has shown, and decides whether the bucket may be changed.</summary>
    /// <returns>
    /// A clause that says what was changed in Cairn since the last run, or null if nothing shows a change.
    /// </returns>
    public async Task<string?> ReviewAsync(CancellationToken cancellationToken)
    {
        IsNamesake = !_isSkipped && guard.RefuseNamesake();
        _isSkipped |= IsNamesake;
        if (_deletedKeyCount > 0)
        {
            run.Add(
                FindingKind.Note,
                $"bucket {target.Name}",
                "A deleted object with versions still hides the keys below its name. "
                + $"This bucket has {_deletedKeyCount:N0}, such as {string.Join(", ", _deletedKeys)}. "
                + "If one of these names is also a prefix, migrate from MinIO's drives.");
        }

        string? change = null;
        await TryAsync(async () => change = await guard.FindChangeAsync(_exists, cancellationToken));
        return change;
    }

    public Task CopyAsync(CancellationToken cancellationToken) => TryAsync(async () =>
    {
        await settings.PrepareAsync(cancellationToken);
        if (!run.IsPreview)
        {
            _exists = true;
            await guard.BeginAsync(cancellationToken);
        }

        if (_hasDifferences)
        {
            await settings.AdmitWritesAsync(cancellationToken);
        }

        if (_hasDifferences && !run.IsPreview)
        {
            await SyncAsync(compares: false, cancellationToken);
        }
    });

    /// <summary>Compares every version. A preview also decides here what it would copy and delete.</summary>
    public Task CompareAsync(CancellationToken cancellationToken) => TryAsync(async () =>
    {
        MigrationReport before = run.Report;
        await SyncAsync(compares: true, cancellationToken);
        long late = run.Report.CopiedVersions - before.CopiedVersions + run.Report.DeletedVersions - before.DeletedVersions;
        if (late > 0 && !run.IsPreview)
        {
            Report(run.Options.Explain(
                $"The comparison still had versions to copy or delete ({late}).",
                "Stop all writes to the source and migrate again."));
        }

        // A comparison that finds no difference has seen each root unchanged since its copy, so the tables are consistent.
        _areObjectsEqual = run.Report.ObjectProblems == before.ObjectProblems;
        if (_holdsTables && !_areObjectsEqual && !run.IsPreview && !run.Options.IsConversion)
        {
            await new TablesPass(source, this, run).RunAsync(cancellationToken);
            guard.Result = new ListingDigest();
            await foreach (SourceKey key in target.Listing.ListKeysAsync("", cancellationToken))
            {
                guard.Result.Add(key);
            }
        }

        if (!run.IsPreview)
        {
            await guard.RecordObjectsAsync(_areObjectsEqual, cancellationToken);
        }
    });

    public Task FinishAsync(CancellationToken cancellationToken) => TryAsync(async () =>
    {
        await settings.FinishAsync(_areObjectsEqual, cancellationToken);
        if (!run.IsPreview)
        {
            await guard.RecordSettingsAsync(cancellationToken);
        }
    });

    public Task ForEachKeyAsync(KeyRange range, Func<KeyPair, CancellationToken, ValueTask> work, CancellationToken cancellationToken) =>
        Parallel.ForEachAsync(
            ListAsync(range, cancellationToken),
            new ParallelOptions { MaxDegreeOfParallelism = run.Options.Concurrency, CancellationToken = cancellationToken },
            work);

    public async Task<KeyPair> RefreshAsync(KeyPair pair, CancellationToken cancellationToken) => new(
        await source.RefreshAsync(target.Name, pair.Source, cancellationToken),
        _exists ? await target.Listing.ListKeyAsync(pair.Source.Key, cancellationToken) : pair.Target);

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

    private IAsyncEnumerable<KeyPair> ListAsync(KeyRange range, CancellationToken cancellationToken) => KeyPair.MergeAsync(
        range.Cut(source.ListKeysAsync(target.Name, range.Prefix, cancellationToken), key => key.Key).Select(key =>
        {
            Deletes &= key.Problems.Count == 0;
            _holdsTables |= ConsistentCopy.IsRoot(key.Key);
            return key;
        }),
        _exists
            ? range.Cut(target.Listing.ListKeysAsync(range.Prefix, cancellationToken), key => key.Key)
            : AsyncEnumerable.Empty<SourceKey>(),
        cancellationToken);

    private Task SyncAsync(bool compares, CancellationToken cancellationToken) => ForEachKeyAsync(
        KeyRange.All, async (pair, token) => await new KeySync(this, pair, run).RunAsync(compares, token), cancellationToken);

    private async Task TryAsync(Func<Task> pass)
    {
        try
        {
            if (!_isSkipped)
            {
                await pass();
            }
        }
        catch (Exception failure) when (failure is InvalidDataException or S3Exception { Status: < HttpStatusCode.InternalServerError })
        {
            _isSkipped = true;
            Report($"The bucket was not migrated completely. {(failure is S3Exception ? "Cairn returned " : "")}{failure.Message}");
        }
    }

    private void Report(string message) => run.Add(FindingKind.ObjectProblem, $"bucket {target.Name}", message);
}

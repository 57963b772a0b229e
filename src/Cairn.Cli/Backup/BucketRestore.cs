using System.Globalization;
using Cairn.Backup;
using Cairn.Backup.Format;
using Cairn.Backup.Runs;
using Cairn.Cli.Backup.Buckets;
using Cairn.Cli.Output;
using Cairn.Client.S3;
using Cairn.Client.Settings;
using Cairn.Tables.Backups;

namespace Cairn.Cli.Backup;

/// <summary>Makes a bucket, or a folder of it, what the backup knows of a point in time.</summary>
/// <remarks>
/// Invariant: an object is written whole, from blocks whose seals hold, or not at all. No version is ever purged.
/// Failure: a key that fails is named and the rest goes on. A restore that was cut off can be run again.
/// </remarks>
internal sealed partial class BucketRestore(BucketArchive archive, IBucket target, RestoreOptions options, BackupProgress progress)
{
    private const string LockPrefix = "x-amz-object-lock-";
    private const string RetainUntil = LockPrefix + "retain-until-date";

    /// <summary>With more failures than this, the fault is not in single objects.</summary>
    private const int MostFailures = 10_000;

    private long _equalCount;
    private long _extraCount;
    private bool _hasLocks;

    /// <summary>Keys that needed no change.</summary>
    public long EqualCount => _equalCount;

    /// <summary>Objects of the target that did not exist at the time.</summary>
    public long ExtraCount => _extraCount;

    public async Task RunAsync(BackupRun run, CancellationToken cancellationToken)
    {
        options = options with { Time = options.Time ?? (run.IsCheckpoint ? run.Time : null) };
        Dictionary<string, string> settings = await CheckAsync(run, cancellationToken);
        bool exists = await target.ExistsAsync(cancellationToken);
        if (exists && options.MayRemove)
        {
            await RefuseEmptySourceAsync(run, cancellationToken);
        }

        bool setsUp = !exists || options.WithSettings;
        Dictionary<string, string> present = exists ? await target.ReadSettingsAsync(cancellationToken) : [];

        // Versioning that a run first saw may have been enabled at any time since the run before.
        bool needsVersioning = options.WithVersions && (settings.ContainsKey(BucketSettingTable.Versioning)
            || run.Settings.FirstOrDefault(saved => saved.From > options.Time)?.Documents
                .ContainsKey(BucketSettingTable.Versioning) == true);
        if (needsVersioning && !setsUp && !RestoredSettings.HasVersioning(present))
        {
            throw new BackupException($"{target.Name} is not versioned. Enable versioning, add --settings, or omit --versions.");
        }

        _hasLocks = present.ContainsKey(BucketSettingTable.ObjectLock)
            || (setsUp && settings.ContainsKey(BucketSettingTable.ObjectLock));
        if (!_hasLocks && settings.ContainsKey(BucketSettingTable.ObjectLock))
        {
            progress.Tell($"{target.Name} has no object lock, so retention and legal holds are skipped. "
                + "Add --settings to enable object lock.");
        }

        if (setsUp && present.Keys.Except(settings.Keys).ToArray() is [_, ..] newer)
        {
            progress.Tell("These bucket settings were added after the time that you are restoring to, "
                + $"and they remain in effect: {string.Join(", ", newer)}.");
        }

        if (!exists)
        {
            await DoAsync($"create   bucket {target.Name}", () => target.CreateAsync(cancellationToken));
        }

        RestoredSettings restored = new(settings, present, target, target.Name == archive.Bucket, progress, DoAsync);
        if (setsUp)
        {
            await restored.PrepareAsync(needsVersioning, cancellationToken);
        }

        IAsyncEnumerable<KeyPair> pairs = PairAsync(run, exists, cancellationToken);
        await RestoreInOrderAsync(options.MayRemove ? SkipLeftoversAsync(pairs, cancellationToken) : pairs, cancellationToken);
        await (exists ? RestoreDeletedFilesAsync(PairAsync(run, exists, cancellationToken), cancellationToken) : Task.CompletedTask);

        if (setsUp)
        {
            await restored.FinishAsync(cancellationToken);
        }
    }

    private IAsyncEnumerable<KeyPair> PairAsync(BackupRun run, bool exists, CancellationToken cancellationToken) => KeyPair.JoinAsync(
        new Catalogue(archive, run.Layers).ReadAsync(options.Prefix, cancellationToken)
            .Select(history => history with { Key = options.NewPrefix + history.Key[options.Prefix.Length..] })
            .Where(history => history.Key.Length > 0),
        exists ? target.ListAsync(options.NewPrefix, isFewWanted: false, cancellationToken) : AsyncEnumerable.Empty<S3ListedVersion>(),
        cancellationToken);

    /// <returns>The bucket's settings at the time.</returns>
    private async Task<Dictionary<string, string>> CheckAsync(BackupRun run, CancellationToken cancellationToken)
    {
        if (run.Time is null)
        {
            throw new BackupException("The first backup run of this bucket has not finished. Resume it with 'cairn backup run'.");
        }

        Dictionary<string, string> settings = (run.Settings.LastOrDefault(saved => !(saved.From > options.Time)) ?? run.Settings[0])
            .Documents;
        string? problem = options.Time > run.Time ? $"ends at {BackupTime.Format(run.Time)}. Omit --at to restore the latest state."
            : options.Time < run.PrunedUntil ? $"was pruned up to {BackupTime.Format(run.PrunedUntil)}. Choose a later time."
            : options.Time < run.FirstTime && !RestoredSettings.HasVersioning(settings)
                ? $"begins at {BackupTime.Format(run.FirstTime)}. Choose a later time."
            : options.Prefix.Length > 0
                && !await new Catalogue(archive, run.Layers).ReadAsync(options.Prefix, cancellationToken).AnyAsync(cancellationToken)
                ? $"has no key that begins with {options.Prefix}. Check the prefix."
            : null;
        if (problem is null && options.Time < run.FirstTime)
        {
            progress.Tell("You are restoring to a time before the first backup run. "
                + "Versions that were permanently deleted before that run are missing.");
        }

        return problem is null ? settings : throw new BackupException($"The backup of this bucket {problem}");
    }

    private async Task RefuseEmptySourceAsync(BackupRun run, CancellationToken cancellationToken)
    {
        bool hasObjects = await new Catalogue(archive, run.Layers).ReadAsync(options.Prefix, cancellationToken)
            .AnyAsync(history => FindWanted(history.Versions) is not null, cancellationToken);
        if (hasObjects)
        {
            return;
        }

        IAsyncEnumerable<S3ListedVersion> listing = target.ListAsync(options.NewPrefix, isFewWanted: true, cancellationToken);
        bool removesAny = await KeyPair.JoinAsync(AsyncEnumerable.Empty<KeyHistory>(), listing, cancellationToken)
            .AnyAsync(pair => pair.Listed is [.., { IsDeleteMarker: false }], cancellationToken);
        if (options.Guard.FindRefusal(sourceCount: 0, removesAny ? 1 : 0) is { } refusal)
        {
            throw new BackupException($"The backup has no objects at {BackupTime.Format(options.Time ?? run.Time)}: {refusal}.");
        }
    }

    private async ValueTask RestoreAsync(KeyPair pair, CancellationToken cancellationToken)
    {
        try
        {
            SavedVersion[] wanted = [.. pair.Saved.Where(version => version.IsThereAt(options.Time))];
            if (wanted.Length > 0 && options.WithVersions)
            {
                await ReplayAsync(pair, wanted, cancellationToken);
            }
            else if (wanted is [.., { IsDeleteMarker: false } current])
            {
                bool wasCurrent = ConsistentCopy.IsRoot(pair.Key)
                    ? await RestoreRootAsync(pair, current, cancellationToken)
                    : await RestoreObjectAsync(pair, current, cancellationToken);
                Interlocked.Add(ref _equalCount, wasCurrent ? 1 : 0);
            }
            else if (pair.Listed is [.., { IsDeleteMarker: false }])
            {
                Interlocked.Increment(ref _extraCount);
                await (options.MayRemove
                    ? DoAsync($"remove   {pair.Key}", () => target.DeleteAsync(pair.Key, cancellationToken))
                    : Task.CompletedTask);
            }
        }
        catch (Exception failure) when (failure is BackupException or RefusedException && progress.FailureCount < MostFailures)
        {
            progress.Fail(pair.Key, failure.Message);
        }

        progress.AddKey();
    }

    private SavedVersion? FindWanted(IEnumerable<SavedVersion> versions) =>
        versions.LastOrDefault(version => version.IsThereAt(options.Time)) is { IsDeleteMarker: false } saved ? saved : null;

    /// <returns>Whether the object already matches the backup.</returns>
    private async Task<bool> RestoreObjectAsync(KeyPair pair, SavedVersion version, CancellationToken cancellationToken)
    {
        bool isCurrent = await IsCurrentAsync(pair, version, cancellationToken);
        await (isCurrent ? Task.CompletedTask : WriteAsync(pair, version, cancellationToken));
        return isCurrent;
    }

    private async Task<bool> IsCurrentAsync(KeyPair pair, SavedVersion version, CancellationToken cancellationToken)
    {
        if (pair.Listed is not [.., { IsDeleteMarker: false } listed] || listed.ETag != version.ETag || listed.Size != version.Size
            || !await HasHeadersAsync(listed, version, cancellationToken))
        {
            return false;
        }

        try
        {
            return await ReadAndCompareAsync(listed, version, cancellationToken);
        }
        catch (RefusedException refused)
        {
            progress.Tell($"note     {listed.Key}: The present object cannot be read. {refused.Message}");
            return false;
        }
    }

    private async Task<bool> HasHeadersAsync(S3ListedVersion listed, SavedVersion version, CancellationToken cancellationToken) =>
        await target.ReadAsync(listed, takeBlock: null, cancellationToken) is { } headers && version.HasHeaders(headers);

    /// <summary>Reads a version to its end, and compares its bytes with the backup unless the ETags prove that they are equal.</summary>
    private async Task<bool> ReadAndCompareAsync(S3ListedVersion listed, SavedVersion version, CancellationToken cancellationToken)
    {
        bool isProven = KeyPair.FactsOf(listed).ProvesSameContent(KeyPair.FactsOf(version));
        bool isEqual = true;
        int index = 0;
        return await target.ReadAsync(listed, CompareAsync, cancellationToken) is not null && isEqual;

        async Task CompareAsync(ReadOnlyMemory<byte> block) => isEqual = isProven || (isEqual && index < version.Blocks.Length
            && (await archive.ReadBlockAsync(version.Blocks[index++], cancellationToken)).AsSpan().SequenceEqual(block.Span));
    }

    /// <summary>Writes the versions of a key in their order. Those that the target has must be the first of them.</summary>
    /// <remarks>A version whose bytes are lost is named and left out: it must not keep the newer ones away.</remarks>
    private async Task ReplayAsync(KeyPair pair, SavedVersion[] wanted, CancellationToken cancellationToken)
    {
        int matched = 0;
        foreach ((int index, SavedVersion version) in wanted.Index())
        {
            try
            {
                if (matched == pair.Listed.Length)
                {
                    await WriteAsync(pair, version, cancellationToken);
                }
                else if (await HasContentAsync(pair.Listed[matched], version, cancellationToken))
                {
                    // The target may have an equal later version in the place of one that was left out.
                    if (pair.Listed.Length - matched < wanted.Length - index
                        && Array.FindIndex(wanted, index + 1, later => later.ETag == version.ETag) >= 0)
                    {
                        await DemandContentAsync(version, cancellationToken);
                    }

                    matched++;
                }
                else
                {
                    await DemandContentAsync(version, cancellationToken);
                    break;
                }
            }
            catch (BackupException lost) when (lost.IsContentLost && progress.FailureCount < MostFailures)
            {
                progress.Fail($"{pair.Key} from {BackupTime.Format(version.Modified)}", lost.Message);
            }
        }

        if (matched < pair.Listed.Length)
        {
            throw new RefusedException("The destination bucket has versions of this key that differ from the backup. "
                + "Restore into a new bucket, or omit --versions.");
        }

        Interlocked.Add(ref _equalCount, matched == wanted.Length ? 1 : 0);
    }

    /// <exception cref="BackupException">The bytes are lost, so an earlier restore had to leave the version out.</exception>
    private async Task DemandContentAsync(SavedVersion version, CancellationToken cancellationToken) =>
        _ = await BackupCheck.ReadAsync(archive, version, progress, cancellationToken).CountAsync(cancellationToken);

    private async Task<bool> HasContentAsync(S3ListedVersion listed, SavedVersion version, CancellationToken cancellationToken)
    {
        bool isEqual = listed.IsDeleteMarker == version.IsDeleteMarker && listed.Size == version.Size;
        if (!isEqual || listed.IsDeleteMarker)
        {
            return isEqual;
        }

        try
        {
            return await ReadAndCompareAsync(listed, version, cancellationToken);
        }
        catch (RefusedException refused) when (listed.ETag == version.ETag)
        {
            // A version cannot be replaced in its place, but it must not keep the newer ones away.
            progress.Fail(
                $"{listed.Key} from {BackupTime.Format(version.Modified)}",
                $"The destination bucket lists this version, but cannot read it. Restore it into a new bucket. {refused.Message}");
            return true;
        }
    }

    private async Task WriteAsync(KeyPair pair, SavedVersion version, CancellationToken cancellationToken)
    {
        string key = pair.Key;
        IAsyncEnumerable<byte[]> blocks = BackupCheck.ReadAsync(archive, version, progress, cancellationToken);
        if (!options.IsApplied)
        {
            // A dry run reads the content too, so that it names the same damaged objects as the real run.
            await DemandContentAsync(version, cancellationToken);
        }

        string act = pair.Listed is [.., { IsDeleteMarker: false }] && !options.WithVersions ? "replace" : "restore";
        await DoAsync(
            $"{act}  {key} ({(version.IsDeleteMarker ? "delete marker" : ByteSize.Format(version.Size))} "
            + $"from {BackupTime.Format(version.Modified)})",
            () => version.IsDeleteMarker
                ? target.DeleteAsync(key, cancellationToken)
                : target.PutAsync(key, HeadersOf(version), version.Size, blocks, cancellationToken));
        progress.AddVersion();
    }

    /// <summary>Leaves out the locks that a store would refuse: all in a bucket without locks, and a retention that has ended.</summary>
    private Dictionary<string, string> HeadersOf(SavedVersion version)
    {
        bool isRetained = DateTimeOffset.TryParse(
            version.Headers.GetValueOrDefault(RetainUntil), CultureInfo.InvariantCulture, out DateTimeOffset end)
            && end > DateTimeOffset.UtcNow;
        return version.Headers
            .Where(header => !header.Key.StartsWith(LockPrefix, StringComparison.Ordinal)
                || (_hasLocks && (isRetained || header.Key == LockPrefix + "legal-hold")))
            .Concat(version.Checksum is null ? [] : [new(SavedChecksum.Entry, version.Checksum)])
            .ToDictionary();
    }

    private Task DoAsync(string step, Func<Task> act)
    {
        if (options.IsApplied)
        {
            return act();
        }

        progress.Tell(step);
        return Task.CompletedTask;
    }
}

using Cairn.Cli.Salvage;
using Cairn.Objects;
using Cairn.Objects.Layout;
using Cairn.Objects.Salvage;
using Cairn.Objects.Versions;

namespace Cairn.Server.Salvage;

/// <summary>Copies the versions of a catalog to a target.</summary>
/// <remarks>Failure: a version that fails is reported. Only a failure of the whole target ends the run.</remarks>
/// <param name="catalog">The contents of the drives.</param>
/// <param name="target">The target, or null to read and verify only.</param>
/// <param name="options">The operator's choices.</param>
/// <param name="report">Receives the results.</param>
internal sealed class SalvageRun(
    SalvageCatalog catalog, ISalvageTarget? target, SalvageOptions options, SalvageReport report)
{
    /// <summary>
    /// So many keys hide the latency of a target, and hold about 128 MiB of parts when they go to S3.
    /// </summary>
    private const int MaxConcurrentKeys = 8;

    private readonly HashSet<string> _unmatched = [.. options.Only];

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        // This finds a bucket that is in use before anything is copied, and it keeps the empty buckets.
        foreach (SalvagedBucket bucket in catalog.Buckets.Where(bucket => bucket.Doubt is null && IsSelected(bucket)))
        {
            _unmatched.Remove(bucket.Name);
            if (target is not null)
            {
                await target.EnsureBucketAsync(bucket.Name, bucket.IsVersioned, cancellationToken);
            }
        }

        ParallelOptions limit =
            new() { MaxDegreeOfParallelism = MaxConcurrentKeys, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(
            catalog.ListKeys().Where(key => Select(key, cancellationToken)), limit, CopyKeyAsync);
        ReportGaps();

        // The last line of the report says that the run has finished, so the data must be durable before it.
        target?.Flush();
        report.Finish(isDryRun: target is null);
        target?.Flush();
    }

    private bool IsSelected(SalvagedBucket bucket) =>
        options.Only.Count == 0 || options.Only.Any(only => only.Split('/')[0] == bucket.Name);

    private bool Select(SalvagedKey key, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        string path = $"{key.Bucket.Name}/{key.Name}";
        _unmatched.RemoveWhere(Matches);
        return options.Only.Count == 0 || options.Only.Any(Matches);

        bool Matches(string only) => path.StartsWith(only.Contains('/') ? only : only + "/", StringComparison.Ordinal);
    }

    private void ReportGaps()
    {
        foreach (SalvagedBucket bucket in catalog.Buckets.Where(bucket => !bucket.HasRecord))
        {
            const string Message = "These drives lack the name of this bucket, so it is named after its ID.";
            report.Add(new SalvageLine(SalvageLine.Warning) { Bucket = bucket.Name, Message = Message });
        }

        foreach (string only in _unmatched)
        {
            report.Add(new SalvageLine(SalvageLine.Incomplete) { Message = $"Nothing matches --only {only}." });
        }

        if (catalog.CountUncoveredPartitions() is > 0 and var uncovered)
        {
            report.Add(new SalvageLine(SalvageLine.Incomplete)
            {
                Message = $"Too few up-to-date drives cover {uncovered:N0} of the {StoreLayout.PartitionCount:N0} "
                    + "partitions. Objects may be missing from this report, and versions that it calls current may "
                    + "have been deleted or overwritten.",
            });
        }
    }

    private async ValueTask CopyKeyAsync(SalvagedKey key, CancellationToken cancellationToken)
    {
        bool showsOldVersion = false;
        await foreach (SalvagedVersion version in key.ListVersionsAsync().WithCancellation(cancellationToken))
        {
            SalvageLine line = await CopyVersionAsync(key, version, cancellationToken);
            report.AddVersion(line, version.Standing);
            if (line.Result == SalvageLine.Salvaged && Exists(version))
            {
                showsOldVersion = version.Standing == VersionStanding.Noncurrent && !line.IsDeleteMarker;
            }
        }

        // If the newest version is unreadable or undecided, an older one must not take its place.
        if (showsOldVersion && target is not null)
        {
            try
            {
                await target.HideAsync(key.Bucket.Name, key.Name, cancellationToken);
            }
            catch (InvalidDataException failure)
            {
                report.Add(new SalvageLine(SalvageLine.Incomplete)
                {
                    Bucket = key.Bucket.Name,
                    Key = key.Name,
                    Message = $"An older version appears current until you add a delete marker. {failure.Message}",
                });
            }
        }

        if (key.MayLackVersions)
        {
            const string Message = "Records of this key are damaged, so versions or deletes may be missing.";
            report.Add(new SalvageLine(SalvageLine.Incomplete) { Bucket = key.Bucket.Name, Key = key.Name,
            Message = Message });
        }
    }

    private async Task<SalvageLine> CopyVersionAsync(
        SalvagedKey key, SalvagedVersion version, CancellationToken cancellationToken)
    {
        SalvageLine line = new(SalvageLine.Salvaged)
        {
            Bucket = key.Bucket.Name,
            Key = key.Name,
            VersionId = version.UniqueId,
            Standing = SalvageReport.NameOf(version.Standing),
            Message = version.Reason,
        };
        try
        {
            ObjectDescription description = version.Describe();
            line = Complete(line, description);
            if (!description.IsDeleteMarker)
            {
                SalvageItem item = ToItem(key, version, description);
                await version.CopyAsync(options.Keys, async content =>
                    line = line with { Path = await WriteAsync(item, content.Select(Count), cancellationToken) });
            }
            else if (target is not null && Exists(version))
            {
                await target.HideAsync(key.Bucket.Name, key.Name, cancellationToken);
            }

            return version.IsVerified
                ? line
                : Explain("Only its shards were verified, because its ETag is no MD5 digest.");
        }
        catch (Exception failure) when (failure is UnreadableVersionException or RecordFormatException)
        {
            return Explain(failure.Message) with { Result = SalvageLine.Unreadable };
        }
        catch (InvalidDataException failure)
        {
            return Explain(failure.Message) with { Result = SalvageLine.Refused };
        }

        SalvageLine Explain(string sentence) => line with { Message = $"{sentence} {line.Message}".TrimEnd() };
    }

    private async Task<string?> WriteAsync(
        SalvageItem item, IAsyncEnumerable<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken)
    {
        if (target is not null)
        {
            return await target.WriteAsync(item, content, cancellationToken);
        }

        await content.LongCountAsync(cancellationToken);
        return null;
    }

    private ReadOnlyMemory<byte> Count(ReadOnlyMemory<byte> block)
    {
        report.Advance(block.Length);
        return block;
    }

    private static bool Exists(SalvagedVersion version) =>
        version.Standing is VersionStanding.Current or VersionStanding.Noncurrent;

    private static SalvageLine Complete(SalvageLine line, ObjectDescription description)
    {
        line = line with { VersionId = description.VersionName, Modified = description.LastModified };
        return description.IsDeleteMarker ? line with { IsDeleteMarker = true } : line with
        {
            Size = description.Size,
            Etag = description.ETag,
            Metadata = description.Metadata.DistinctBy(header => header.Key).ToDictionary(),
            Tags = description.Tags.DistinctBy(tag => tag.Key).ToDictionary(),
        };
    }

    private static SalvageItem ToItem(SalvagedKey key, SalvagedVersion version, ObjectDescription description) =>
        new(SalvageReport.NameOf(version.Standing), key.Bucket.Name, key.Name, version.UniqueId)
        {
            IsCurrent = version.Standing == VersionStanding.Current,
            Exists = Exists(version),
            HasKeysBelow = key.HasKeysBelow,
            IsEncrypted = description.Encryption is not null,
            SizeBytes = description.Size,
            Modified = description.LastModified,
            Metadata = description.Metadata,
            Tags = description.Tags,
        };
}

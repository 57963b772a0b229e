using System.Net;
using Cairn.Client.S3;
using Cairn.Migration.Runs;
using Cairn.Migration.Sources;
using Cairn.Primitives.Memory;

namespace Cairn.Migration.Versions;

/// <summary>Copies or compares one version.</summary>
/// <remarks>
/// Invariant: it replaces or updates only an untouched copy. If a client writes the null version in the meantime, the target keeps
/// that write, because it is newer than the copy.
/// Failure: a difference that must remain is an <see cref="InvalidDataException"/>.
/// </remarks>
internal sealed class VersionSync(TargetBucket target, VersionPlan plan, RunState run)
{
    private const int BlockBytes = 128 << 10;

    private string Conflict => run.Options.Explain(
        "Cairn has different data, which this migration did not write or which a client has changed. That "
        + "data was kept.",
        "To copy the source's version, delete the version in Cairn and migrate again with --after-switch.");

    /// <summary>
    /// Writes the version unless the target has it, and returns whether it did. A preview predicts that.
    /// </summary>
    /// <param name="listed">The version with the same ID in the target's listing, if there is one.</param>
    /// <param name="cancellationToken">The version may or may not be written.</param>
    public async Task<bool> CopyAsync(SourceVersion? listed, CancellationToken cancellationToken)
    {
        // The listing may be minutes old, and a write would replace a null version that a client has created since.
        bool mayExist = listed is not null || (plan.IsNull && !run.IsPreview);
        TargetVersion? present = mayExist ? await target.FindAsync(plan.Key, plan.Id, cancellationToken) : null;
        if (present?.Mark?.Content == CopyMark.ComputeContent(plan.Source))
        {
            return false;
        }

        if (present is { IsUntouchedCopy: false })
        {
            throw new InvalidDataException(Conflict);
        }

        VersionProperties? properties = plan.Source.IsDeleteMarker ? null : new(await plan.Source.DescribeAsync(cancellationToken));

        // The target replaces only a null version, and only with a newer one.
        bool isWritten = (present is null || plan.IsNull) && await TryWriteAsync(properties, listed, cancellationToken);
        if (!isWritten && present is not null)
        {
            await DeleteOutdatedAsync(present, cancellationToken);
            isWritten = await TryWriteAsync(properties, listed: null, cancellationToken);
        }

        if (isWritten)
        {
            run.CountChange(sum => sum with
            {
                CopiedVersions = sum.CopiedVersions + 1,
                CopiedBytes = sum.CopiedBytes + plan.Source.Size,
            });
            run.Advance(MigrationPhase.Copying, versions: 1, bytes: 0);
            NameChange(
                present is null
                    ? "copies this version from the source"
                    : "replaces the copy with the source's version");
        }

        return isWritten;
    }

    /// <summary>Compares the version with its copy, and updates the copy's metadata, tags and locks if the source changed them.</summary>
    /// <returns>A sentence for each property that Cairn cannot keep.</returns>
    public async Task<IReadOnlyList<string>> CompareAsync(SourceVersion? listed, CancellationToken cancellationToken)
    {
        if (listed is null || listed.IsDeleteMarker || plan.Source.IsDeleteMarker)
        {
            return plan.Matches(listed) ? [] : throw new InvalidDataException(listed is null ? "It is missing from Cairn." : Conflict);
        }

        VersionProperties wanted = new(await plan.Source.DescribeAsync(cancellationToken));
        TargetVersion copy = await ReadCopyAsync(cancellationToken);
        if (copy.Mark is not null && copy.Mark.Content != CopyMark.ComputeContent(plan.Source))
        {
            // The object was written twice within one second, which the target's listing cannot show.
            if (await CopyAsync(listed, cancellationToken) && run.IsPreview)
            {
                return [];
            }

            copy = await ReadCopyAsync(cancellationToken);
        }

        if (listed.Size != plan.Source.Size || listed.ETag != copy.ETag || (copy.Mark is null && !plan.Matches(listed)))
        {
            throw new InvalidDataException(Conflict);
        }

        // The plan counts among versions of equal date, some of which the source may have deleted since. The copy keeps its place.
        plan = plan with { Modified = copy.Planned ?? plan.Modified };
        if (copy.Properties.Digest != wanted.Digest && copy.IsUntouchedCopy)
        {
            copy = await UpdateAsync(copy, wanted, cancellationToken);
        }

        if (copy.Properties.Digest != wanted.Digest)
        {
            throw new InvalidDataException(
                $"These properties differ: {wanted.NameDifferences(copy.Properties)}. "
                + "Cairn's values were kept, because this migration did not write them.");
        }

        if (await target.FindReadProblemAsync(plan.Key, listed, run.Options.ComparesContent, cancellationToken) is { } problem)
        {
            await RepairAsync(copy, wanted, problem, cancellationToken);
            if (run.IsPreview)
            {
                return [];
            }
        }

        return run.Options.ComparesContent && !await HasSameContentAsync(listed, cancellationToken)
            ? throw new InvalidDataException(
                run.Options.Explain(
                    "The content differs.", "Delete the version in Cairn and migrate again with --after-switch."))
            : [.. DescribeChanges(wanted, copy)];
    }

    /// <summary>Replaces a copy whose record has outlived its data.</summary>
    private async Task RepairAsync(TargetVersion copy, VersionProperties wanted, string problem, CancellationToken cancellationToken)
    {
        if (copy.IsShared)
        {
            throw new InvalidDataException(
                $"Cairn lists this version, but cannot read it ({problem}). It was kept, because another site may have its data. "
                + "Cairn then fetches that by itself. Run 'cairn admin lost list' to see whether a site has it.");
        }

        if (!copy.IsUntouchedCopy || copy.Properties.IsProtected || !run.Options.Deletes)
        {
            throw new InvalidDataException(run.Options.Explain(
                $"Cairn lists this version, but cannot read it ({problem}).",
                "To copy it again, delete it in Cairn and migrate again with --after-switch."));
        }

        if (!run.IsPreview)
        {
            // A drive or a master key may still return, so the copy goes only if the source can replace it.
            await using (Stream content = await plan.Source.OpenAsync(cancellationToken))
            {
                await content.CopyToAsync(Stream.Null, cancellationToken);
            }

            await target.DeleteAsync(copy, cancellationToken);
            if (!await TryWriteAsync(wanted, listed: null, cancellationToken))
            {
                throw new InvalidDataException(Conflict);
            }
        }

        run.CountChange(sum => sum with { UpdatedVersions = sum.UpdatedVersions + 1 });
        run.AddVersionChange($"{target.Name}/{plan.Key}", plan.Source.Id, $"copies this version again, as it is unreadable ({problem})");
    }

    private async Task<TargetVersion> ReadCopyAsync(CancellationToken cancellationToken) =>
        await target.FindAsync(plan.Key, plan.Id, cancellationToken) ?? throw new InvalidDataException("It was deleted from Cairn.");

    private async Task<TargetVersion> UpdateAsync(
        TargetVersion copy, VersionProperties wanted, CancellationToken cancellationToken)
    {
        if (!run.IsPreview)
        {
            await target.UpdateAsync(plan, copy, wanted, cancellationToken);
        }

        run.CountChange(sum => sum with { UpdatedVersions = sum.UpdatedVersions + 1 });
        NameChange($"takes these properties from the source: {wanted.NameDifferences(copy.Properties)}");
        return run.IsPreview ? copy with { Properties = wanted } : await ReadCopyAsync(cancellationToken);
    }

    private void NameChange(string action)
    {
        if (run.IsAfterSwitch)
        {
            run.AddVersionChange($"{target.Name}/{plan.Key}", plan.Source.Id, action);
        }
    }

    private async Task<bool> TryWriteAsync(
        VersionProperties? properties, SourceVersion? listed, CancellationToken cancellationToken)
    {
        if (run.IsPreview)
        {
            return listed is null || (plan.IsNull && listed.Modified < plan.Modified);
        }

        try
        {
            await (properties is null
                ? target.PutMarkerAsync(plan, cancellationToken)
                : new VersionUpload(target, plan, properties, run).RunAsync(cancellationToken));
            return true;
        }
        catch (S3Exception refusal) when (refusal.Status == HttpStatusCode.PreconditionFailed)
        {
            // The target already has this version or a newer null version. The comparison finds out which.
            return false;
        }
    }

    private async Task DeleteOutdatedAsync(TargetVersion copy, CancellationToken cancellationToken)
    {
        if (copy.IsShared)
        {
            throw new InvalidDataException(
                "Cairn has another copy with this version ID, and sites replace a version only with a newer one. "
                + "The copy was kept. To replace it, write the object again at the source and repeat the migration.");
        }

        if (copy.Modified > plan.Modified || !run.Options.Deletes)
        {
            throw new InvalidDataException(run.Options.Explain(
                "Cairn has another copy with this version ID, which may be newer.",
                "To replace it, delete it and migrate again with --after-switch."));
        }

        if (!run.IsPreview)
        {
            await target.DeleteAsync(copy, cancellationToken);
        }
    }

    private IEnumerable<string> DescribeChanges(VersionProperties wanted, TargetVersion copy)
    {
        (string Name, string? Original, string? Copy)[] properties =
        [
            ("ETag", plan.Source.ETag, copy.ETag),
            ("date", $"{plan.Source.Modified:u}", $"{copy.Modified:u}"),
            ("storage class", wanted.StorageClass, copy.Properties.StorageClass),
            ("encryption", wanted.Encryption, copy.Properties.Encryption),
            ("checksum", wanted.Checksum?.Value, copy.Properties.Checksum?.Value),
        ];
        return properties.Where(property => property.Original is not null && property.Original != property.Copy)
            .Select(property => $"The {property.Name} is {property.Copy ?? "none"} in Cairn and {property.Original} in the source.")
            .Concat(
                from header in wanted.Headers
                where header.Value.Contains('\uFFFD', StringComparison.Ordinal)
                select $"The header {header.Key} is not valid UTF-8 in the source, so its invalid bytes were replaced.");
    }

    private async Task<bool> HasSameContentAsync(SourceVersion copy, CancellationToken cancellationToken)
    {
        await using Stream left = await plan.Source.OpenAsync(cancellationToken);
        await using Stream right = await copy.OpenAsync(cancellationToken);
        using PooledBuffer<byte> buffer = BufferPool.Rent(2 * BlockBytes);
        Memory<byte> leftBlock = buffer.Memory[..BlockBytes];
        Memory<byte> rightBlock = buffer.Memory.Slice(BlockBytes, BlockBytes);
        while (true)
        {
            int leftSize = await left.ReadAtLeastAsync(leftBlock, BlockBytes, throwOnEndOfStream: false, cancellationToken);
            int rightSize = await right.ReadAtLeastAsync(rightBlock, BlockBytes, throwOnEndOfStream: false, cancellationToken);
            bool isSame = leftBlock.Span[..leftSize].SequenceEqual(rightBlock.Span[..rightSize]);
            if (!isSame || leftSize < BlockBytes)
            {
                return isSame;
            }
        }
    }
}

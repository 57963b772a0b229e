using System.Text;
using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Engine.Data;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Checks;

/// <summary>Finds and repairs versions whose shards hold wrong bytes under valid checksums.</summary>
/// <remarks>
/// Purpose: a drive checksums what it is given, so it cannot notice bytes that were wrong before they reached it.
/// Invariant: a shard is replaced only if WrongShardSearch has found the right ones. A version that stays wrong goes on
/// the list of lost versions.
/// Not checked: bytes that were wrong before the ETag was computed.
/// </remarks>
/// <param name="engine">The store.</param>
/// <param name="keys">Finds the data keys of encrypted versions.</param>
internal sealed class ContentCheck(StoreEngine engine, ObjectKeys keys)
{
    /// <summary>
    /// A version is re-encoded once in each change of the code, so a second replacement is already rare.
    /// </summary>
    private const int MaxAttempts = 3;

    // This covers every set of a code with up to six shards, and one wrong shard in any code.
    private const int MaxBackgroundAttempts = 32;

    private readonly RecordNames _names = new(new BucketWalk(engine));

    /// <inheritdoc cref="StoreEngine.IsCorruptAsync"/>
    public async ValueTask<bool> IsCorruptAsync(RegisterKey key, RegisterValue value, CancellationToken cancellationToken) =>
        (await ExamineAsync(key, value, maxAttempts: 0, cancellationToken)).Verdict >= ContentVerdict.WrongShards;

    /// <inheritdoc cref="StoreEngine.TryRepairContentAsync"/>
    public async ValueTask<bool> TryRepairAsync(RegisterKey key, RegisterValue value, CancellationToken cancellationToken)
    {
        (ContentVerdict verdict, _) = await ExamineAsync(key, value, MaxBackgroundAttempts, cancellationToken);
        if (verdict >= ContentVerdict.WrongShards)
        {
            await ListAsync(key, value.Slot);
        }

        return verdict < ContentVerdict.Unreadable;
    }

    /// <summary>Compares one version, and counts the outcome. A delete marker, or a version that has just gone, is not counted.</summary>
    public async ValueTask RunAsync(
        RegisterKey key, RegisterValue value, CheckCounts counts, CancellationToken cancellationToken)
    {
        RegisterValue? current = value;
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            VersionRecord record = VersionRecordCodec.Decode(current, withParts: true);
            if (record.IsDeleteMarker)
            {
                return;
            }

            (ContentVerdict verdict, int repaired) = await ExamineAsync(key, current, int.MaxValue, cancellationToken);
            counts.CountRepaired(repaired);
            RegisterValue compared = current;
            if (verdict >= ContentVerdict.Unreadable)
            {
                current = await ReadAgainAsync(key, compared, cancellationToken);
            }

            if (current is null)
            {
                return;
            }

            // Other pieces mean that the version was re-encoded or overwritten, which drops the shards that were read.
            if (current.Data.SequenceEqual(compared.Data))
            {
                if (verdict >= ContentVerdict.WrongShards)
                {
                    await ListAsync(key, value.Slot);
                }
                else if (repaired > 0)
                {
                    await ReleaseAsync(key, current, cancellationToken);
                }

                await CountAsync(key, VersionOrigin.NameOf(value.Slot, record.Fields.Origin), verdict, counts);
                return;
            }
        }
    }

    private async ValueTask CountAsync(RegisterKey key, string version, ContentVerdict verdict, CheckCounts counts)
    {
        if (verdict < ContentVerdict.ForeignETag)
        {
            counts.CountContent(verdict);
            return;
        }

        string bucket = await _names.FindAsync(key.Bucket), name = Encoding.UTF8.GetString(key.Name.Span);
        if (verdict >= ContentVerdict.WrongShards)
        {
            counts.CountDamaged(new DamagedVersion(bucket, name, version, verdict == ContentVerdict.WrongContent));
            Log.VersionDamaged(engine.Jobs.Logger, bucket, name, version, verdict);
        }
        else
        {
            counts.CountContent(verdict);
            Log.VersionNotCompared(engine.Jobs.Logger, bucket, name, version, verdict);
        }
    }

    /// <summary>Examines all pieces, and replaces the shards that turn out to be wrong.</summary>
    /// <param name="key">The register.</param>
    /// <param name="value">The value.</param>
    /// <param name="maxAttempts">How many sets of shards may be tried for a piece. With 0, nothing is changed.</param>
    /// <param name="cancellationToken">After cancellation, some shards may have been replaced.</param>
    /// <returns>How the value stands afterward, and the number of replaced shards.</returns>
    private async ValueTask<(ContentVerdict Verdict, int Repaired)> ExamineAsync(
        RegisterKey key, RegisterValue value, int maxAttempts, CancellationToken cancellationToken)
    {
        // Only the record of a version can confirm its content.
        bool isVersion = key.Space == RegisterSpace.Objects && engine.Records.CanParse(key.Space, value);
        VersionRecord? record = isVersion ? VersionRecordCodec.Decode(value, withParts: true) : null;
        ObjectEncryption? encryption = record is null ? null : keys.Find(key, record.Fields);
        ContentVerdict unconfirmed = ObjectEncryption.Open(encryption, customerKey: null) switch
        {
            ObjectError.None => ContentVerdict.ForeignETag,
            ObjectError.CustomerKeyRequired => ContentVerdict.CustomerKey,
            _ => ContentVerdict.MissingMasterKey,
        };
        bool canConfirm = record is not null && unconfirmed == ContentVerdict.ForeignETag;
        ContentVerdict worst = ContentVerdict.Intact;
        int repaired = 0;
        foreach ((int index, DataPiece piece) in engine.PiecesOf(key, value.Body, value.Data).Index())
        {
            Partition partition = engine.PartitionOf(key);
            WrongShardSearch search = new(engine, partition, piece, canConfirm ? () => new(record!, index, encryption) : null);
            PieceFinding found = await search.RunAsync(maxAttempts, cancellationToken);
            if (maxAttempts > 0 && !found.Wrong.IsEmpty)
            {
                repaired += await ReplaceAsync(partition, key, value, piece, found.Wrong, cancellationToken);
                found = await search.RunAsync(maxAttempts: 0, cancellationToken);
            }

            ContentVerdict verdict = found.Verdict == ContentVerdict.ForeignETag ? unconfirmed : found.Verdict;
            worst = verdict > worst ? verdict : worst;
        }

        return (worst, repaired);
    }

    private async ValueTask<int> ReplaceAsync(
        Partition partition, RegisterKey key, RegisterValue value, DataPiece piece, PositionSet wrong, CancellationToken cancellationToken)
    {
        ShardRestorer restorer = new(engine, engine.Pace) { Wrong = wrong };
        int repaired = 0;
        foreach (int position in wrong)
        {
            foreach (DriveReplica drive in partition.Drives[position].Members)
            {
                if (await restorer.ReplaceAsync(partition, key, value, piece, drive, cancellationToken) == DriveFault.None)
                {
                    repaired++;
                    await engine.TellRepairedAsync(drive.Drive, key);
                }
            }
        }

        return repaired;
    }

    private async ValueTask ListAsync(RegisterKey key, VersionId slot)
    {
        _ = await engine.Losses.TryAddCorruptAsync(key, slot);
        engine.Losses.Suspect(key, slot);
    }

    // The list is also reviewed in the background, but the operator expects the verdict to follow the check.
    private async ValueTask ReleaseAsync(RegisterKey key, RegisterValue value, CancellationToken cancellationToken)
    {
        foreach (MissedWrite line in await engine.Losses.FindAsync(LossJournal.Unreadable, key, cancellationToken))
        {
            if (line.Slot == value.Slot
                && await new LossProbe(engine).ExamineAsync(key, line.Slot, cancellationToken) is { Kind: null } found)
            {
                await LossWatch.ReleaseAsync(engine, line, found.Value, cancellationToken);
            }
        }
    }

    /// <returns>The present value of the slot, null if it is gone, or the given value if it cannot be read.</returns>
    private async ValueTask<RegisterValue?> ReadAgainAsync(
        RegisterKey key, RegisterValue value, CancellationToken cancellationToken)
    {
        ObjectResult<ResolvedRegister> read = await engine.Quorum.ReadAsync(key, value.Slot, withInline: false, cancellationToken);
        return read.IsOk ? read.Value.Slot : value;
    }
}

using System.Text;
using Cairn.Drives.Registers;
using Cairn.Objects.Buckets;
using Cairn.Objects.Encryption;
using Cairn.Objects.Engine;
using Cairn.Objects.Engine.Commit;
using Cairn.Objects.Records;
using Cairn.Objects.Versions;

namespace Cairn.Objects.Checks;

/// <summary>Finds versions whose shards hold wrong bytes under valid checksums.</summary>
/// <remarks>
/// Purpose: a drive checksums what it is given, so it cannot notice bytes that were wrong before they reached it.
/// Invariant: it only reads. Shards that contradict each other do not say which of them is right.
/// Not checked: parts of unfinished uploads, and bytes that were wrong before the ETag was computed.
/// </remarks>
/// <param name="engine">The store.</param>
/// <param name="keys">Finds the data keys of encrypted versions.</param>
internal sealed class ContentCheck(StoreEngine engine, ObjectKeys keys)
{
    /// <summary>
    /// A version is re-encoded once in each change of the code, so a second replacement is already rare.
    /// </summary>
    private const int MaxAttempts = 3;

    private readonly RecordNames _names = new(new BucketWalk(engine));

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

            ContentVerdict verdict = await CompareAsync(key, record, cancellationToken);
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

    private async ValueTask<ContentVerdict> CompareAsync(
        RegisterKey key, VersionRecord record, CancellationToken cancellationToken)
    {
        ObjectEncryption? encryption = keys.Find(key, record.Fields);
        ContentVerdict worst = ObjectEncryption.Open(encryption, customerKey: null) switch
        {
            ObjectError.None => ContentVerdict.Intact,
            ObjectError.CustomerKeyRequired => ContentVerdict.CustomerKey,
            _ => ContentVerdict.MissingMasterKey,
        };
        bool hasKey = worst == ContentVerdict.Intact;
        for (int index = 0; index < record.Pieces.Count && worst != ContentVerdict.WrongContent; index++)
        {
            using PieceDigest? digest = hasKey ? new(record, index, encryption) : null;
            await using ShardComparison shards = new(engine.PartitionOf(key), record.Pieces[index]);
            bool isRead = await shards.RunAsync(bytes => digest?.Append(bytes), engine.Pace, cancellationToken);
            worst = Worse(worst, isRead ? digest?.Judge() ?? worst : ContentVerdict.Unreadable);
            worst = Worse(worst, shards.HasContradiction ? ContentVerdict.WrongShards : worst);
        }

        return worst;

        static ContentVerdict Worse(ContentVerdict first, ContentVerdict second) => first > second ? first : second;
    }

    /// <returns>The present value of the slot, null if it is gone, or the given value if it cannot be read.</returns>
    private async ValueTask<RegisterValue?> ReadAgainAsync(
        RegisterKey key, RegisterValue value, CancellationToken cancellationToken)
    {
        ObjectResult<ResolvedRegister> read = await engine.Quorum.ReadAsync(key, value.Slot, withInline: false, cancellationToken);
        return read.IsOk ? read.Value.Slot : value;
    }
}

using Cairn.Drives.Index;
using Cairn.Drives.Marks;
using Cairn.Drives.Reading;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Drives.Salvage;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Losses;

/// <summary>Records in a repaired index what the repair could not carry over.</summary>
/// <remarks>
/// Steps: (1) confirm the heads in the lost ranges that the repair found intact; (2) flag the registers that it names
/// as damaged, and list them in the drive's journal; (3) store the ranges and the drive's status.
/// Failure: the index is not in use yet, so an interrupted repair starts again.
/// See: docs/design/lost-ranges.md.
/// </remarks>
internal sealed class LossRecorder(DriveId drive)
{
    // The names take about 100 MB then. If there are more, no head in a lost range is confirmed.
    private const int MaxNames = 500_000;
    private const int PageRows = 1024;
    private const long PageBytes = 8 << 20;

    // The value is false if only a shard of the register is lost.
    private readonly Dictionary<RegisterKey, bool> _isRecordDamaged = [];
    private bool _hasTooManyNames;

    /// <summary>Call this for every key that the repair reports, before <see cref="FinishAsync"/>.</summary>
    public void Note(RegisterKey key, KeyDamage damage)
    {
        if (_isRecordDamaged.TryGetValue(key, out bool isDamaged) || _isRecordDamaged.Count < MaxNames)
        {
            _isRecordDamaged[key] = isDamaged || damage != KeyDamage.ShardLost;
        }
        else
        {
            _hasTooManyNames = true;
        }
    }

    /// <param name="index">The new index. Its identity row is that of the old index, or absent if that is lost.</param>
    /// <param name="losses">What the new index may lack.</param>
    /// <exception cref="Os.DriveIoException">The device failed.</exception>
    public async ValueTask FinishAsync(IDriveIndex index, IndexLosses losses)
    {
        byte[]? identity = await index.GetAsync(IndexFamily.System, SystemRow.IdentityKey);
        byte[]? highest = await index.GetAsync(IndexFamily.System, SystemRow.HighestKey);
        Ballot ballot = (highest is null ? Ballot.Zero : SystemRow.DecodeBallot(SystemRow.HighestKey, highest)).Next;
        LossState earlier = new() { Ranges = await LossRow.ReadAsync(index) };
        List<LostRange> added = [.. losses.Ranges
            .Where(range => range.Family is IndexFamily.Heads or IndexFamily.Versions)
            .Select(range => new LostRange(range, ballot))];
        if (!_hasTooManyNames)
        {
            await ConfirmAsync(index, added, earlier); // (1)
        }

        await FlagAsync(index, new LossState { Ranges = [.. added] }, ballot); // (2)

        // (3)
        bool hasLostWrites = losses.Records.Count > 0 || (identity is not null && SystemRow.DecodeIdentity(identity).IsRecovering);
        bool hasLostStatus = identity is null || losses.Ranges.Any(range => range.Family == IndexFamily.System);
        LostRange status = new(new IndexRange(IndexFamily.System, default, KeyRange.End), ballot);
        if (hasLostStatus && !hasLostWrites && !added.Exists(range => range.IsOfEmptyIndex))
        {
            added.Add(status);
        }
        else if (FindLostLog(identity, losses, hasLostStatus) is { } log && !added.Exists(range => range.IsOfEmptyIndex))
        {
            // The log also holds the changes of the status.
            added.Add(status with { Log = log });
            hasLostStatus = true;
        }

        bool isJournalLost = losses.Ranges.Any(range => range.Family == IndexFamily.Journal);
        added = added.ConvertAll(range => range with { IsJournalLost = isJournalLost });

        IndexBatch batch = CreateStatus([.. earlier.Ranges, .. added], hasLostWrites || hasLostStatus);
        if (hasLostStatus)
        {
            // An outdated mark would make the drive look like a snapshot, which waits for a quorum of the others.
            batch.Delete(IndexFamily.System, MarkRow.Key(drive));
            batch.Delete(IndexFamily.System, MarkRow.RunsKey);
        }

        if (added.Count > 0)
        {
            // A lost row may have been a tombstone that the other drives go on to purge.
            batch.Put(IndexFamily.System, SystemRow.ForgottenKey, SystemRow.EncodeBallot(SystemRow.ForgottenKey, ballot));
            batch.Put(IndexFamily.System, SystemRow.HighestKey, SystemRow.EncodeBallot(SystemRow.HighestKey, ballot));
        }

        await index.WriteAsync(batch);
    }

    private IndexBatch CreateStatus(LostRange[] ranges, bool isRecovering)
    {
        IndexBatch batch = new();
        if (ranges.Length > 0)
        {
            batch.Put(IndexFamily.System, LossRow.Key, LossRow.Encode(ranges));
        }

        if (isRecovering)
        {
            // Lifting an earlier finding must not make the drive vote again.
            batch.Delete(IndexFamily.System, StatusRows.SuspicionKey);
        }

        byte[] identity = SystemRow.EncodeIdentity(drive, isRecovering, hasLostRanges: ranges.Length > 0);
        batch.Put(IndexFamily.System, SystemRow.IdentityKey, identity);
        batch.Put(IndexFamily.System, SystemRow.RetainingKey, SystemRow.EncodeMark(SystemRow.RetainingKey));
        return batch;
    }

    private async ValueTask ConfirmAsync(IDriveIndex index, List<LostRange> ranges, LossState earlier)
    {
        foreach (LostRange range in ranges)
        {
            // A page starts after the given key, and a key sorts after its own prefix.
            ReadOnlyMemory<byte> after = range.First[..Math.Max(0, range.First.Length - 1)];
            while (after.Span.SequenceCompareTo(range.Keys.Upper.Span) < 0
                && await IndexPage.ReadAsync(index, IndexFamily.Heads, after, PageRows, PageBytes) is [.., var last] page)
            {
                IndexBatch batch = new();
                foreach ((byte[] encoded, byte[] row) in page)
                {
                    RegisterKey key = RegisterKey.FromEncoded(encoded);
                    if (range.Covers(key)
                        && !_isRecordDamaged.GetValueOrDefault(key)
                        && RegisterHead.Decode(encoded, row) is var head
                        && earlier.FindDoubt(key, head) is null)
                    {
                        batch.Put(IndexFamily.Heads, encoded, head.Examine(range.Ballot).Encode(encoded));
                    }
                }

                await WriteAsync(index, batch);
                after = last.Key;
            }
        }
    }

    private async ValueTask FlagAsync(IDriveIndex index, LossState added, Ballot ballot)
    {
        foreach (RegisterKey[] keys in _isRecordDamaged.Keys.Order().Chunk(PageRows))
        {
            IndexBatch batch = new();
            foreach (RegisterKey key in keys)
            {
                if (_isRecordDamaged[key] && added.FindBallot(key) is not null)
                {
                    RegisterHead head = (await ReadHeadAsync(index, key)).Examine(ballot) with { IsDamaged = true };
                    batch.Put(IndexFamily.Heads, key.Encoded, head.Encode(key.Encoded.Span));
                }

                byte[] line = JournalRow.Key(drive, key, VersionId.Null);
                batch.Put(IndexFamily.Journal, line, JournalRow.Encode(line, ballot));
            }

            await WriteAsync(index, batch);
        }
    }

    // Without a range, only the drive's mark leads to the removal of the entries whose deletion was lost.
    private static BallotWindow? FindLostLog(byte[]? identity, IndexLosses losses, bool hasLostStatus)
    {
        bool wasRecovering = identity is not null && SystemRow.DecodeIdentity(identity).IsRecovering;
        if (!wasRecovering && losses.LogGap is { } gap)
        {
            return gap;
        }

        return hasLostStatus ? BallotWindow.All : null;
    }

    private static async ValueTask<RegisterHead> ReadHeadAsync(IDriveIndex index, RegisterKey key)
    {
        if (await index.GetAsync(IndexFamily.Heads, key.Encoded) is { } row)
        {
            return RegisterHead.Decode(key.Encoded.Span, row);
        }

        RegisterHead head = RegisterHead.Empty;
        await index.ScanAsync(() =>
        {
            using IIndexCursor versions =
                index.OpenCursor(IndexFamily.Versions, key.Encoded.Span, VersionRow.UpperBound(key.Encoded.Span));
            while (versions.MoveNext())
            {
                if (VersionRow.IsOf(versions.Key, key.Encoded.Span))
                {
                    StoredEntry entry = VersionRow.Decode(versions.Key, versions.Value.ToArray());
                    Ballot nullBirth = entry.Slot.IsNull ? entry.Birth : head.NullBirth;
                    head = head with { VersionCount = head.VersionCount + 1, NullBirth = nullBirth };
                }
            }
        });
        return head;
    }

    private static ValueTask WriteAsync(IDriveIndex index, IndexBatch batch) =>
        batch.IsEmpty ? ValueTask.CompletedTask : index.WriteAsync(batch);
}

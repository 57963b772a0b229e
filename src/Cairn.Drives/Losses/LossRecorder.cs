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
/// Steps: (1) flag the registers that the repair names as damaged, and list them in the drive's journal; (2) confirm the
/// other heads in the lost ranges; (3) store the ranges and the drive's status.
/// Memory: one page of rows. The names wait in the new index, because a lost table can concern millions of keys.
/// Failure: the index is not in use yet, so an interrupted repair starts again.
/// See: docs/design/lost-ranges.md.
/// </remarks>
internal sealed class LossRecorder(DriveId drive)
{
    private const int PageRows = 8192;
    private const long PageBytes = 8 << 20;

    // In Journal, this prefix is followed by a register key and a KeyDamage. Step (1) deletes these rows.
    private static readonly byte[] NamePrefix = [.. Enumerable.Repeat((byte)0xff, 15), 0xf1];

    /// <summary>Returns the action to call for every key that the repair reports, before <see cref="FinishAsync"/>.</summary>
    /// <param name="put">Puts a row into the new index.</param>
    public static Action<RegisterKey, KeyDamage> NoteWith(Action<IndexFamily, byte[], byte[]> put) =>
        (key, damage) => put(IndexFamily.Journal, [.. NamePrefix, .. key.Encoded.Span, (byte)damage], []);

    /// <param name="index">The new index. Its identity row is that of the old index, or absent if that is lost.</param>
    /// <param name="losses">What the new index may lack.</param>
    /// <exception cref="Os.DriveIoException">The device failed.</exception>
    public async ValueTask FinishAsync(IDriveIndex index, IndexLosses losses)
    {
        byte[]? identity = await index.GetAsync(IndexFamily.System, SystemRow.IdentityKey);
        byte[]? highest = await index.GetAsync(IndexFamily.System, SystemRow.HighestKey);
        Ballot ballot = (highest is null ? Ballot.Zero : SystemRow.DecodeBallot(SystemRow.HighestKey, highest)).Next;
        byte[]? recorded = await FindRecordedAsync(index, losses);
        LossState earlier = new() { Ranges = LossRow.Decode(recorded) };
        List<LostRange> added = [.. losses.Ranges
            .Where(range => range.Family is IndexFamily.Heads or IndexFamily.Versions)
            .Select(range => new LostRange(range, ballot))];
        if (recorded is null && identity is not null && SystemRow.HasLostRanges(identity))
        {
            // The earlier ranges are lost with both of their rows, so they can have been anywhere.
            added = [new LostRange(new IndexRange(IndexFamily.Heads, default, KeyOrder.End), ballot)];
        }

        await FlagAsync(index, added, ballot); // (1)
        await ConfirmAsync(index, added, earlier); // (2)

        // (3)
        bool wasRecovering = identity is not null && SystemRow.DecodeIdentity(identity).IsRecovering;
        bool hasLostWrites = losses is { Records.Count: > 0, AreRecordsInRanges: false };
        bool hasLostStatus = identity is null
            || losses.AreRecordsInRanges
            || losses.Ranges.Any(range => range.Family == IndexFamily.System);
        LostRange status = new(new IndexRange(IndexFamily.System, default, KeyOrder.End), ballot);
        if (hasLostStatus && !hasLostWrites && !wasRecovering && !added.Exists(range => range.IsOfEmptyIndex))
        {
            added.Add(status);
        }
        else if (FindLostLog(identity, losses, hasLostStatus) is { } log && !added.Exists(range => range.IsOfEmptyIndex))
        {
            // The log also holds the changes of the status. The higher ballot puts the confirmed heads in doubt too.
            ballot = ballot.Next;
            added.Add(status with { Log = log, Ballot = ballot });
            hasLostStatus = true;
        }

        bool isJournalLost = losses.Ranges.Any(range => range.Family == IndexFamily.Journal);
        earlier.Ranges = [.. earlier.Ranges.Select(old => isJournalLost ? old with { IsJournalLost = true, AreKeysNamed = false } : old)];
        isJournalLost |= await JournalLoss.RecordAsync(index, isJournalLost || losses.Records.Count > 0);

        // The shards no longer name the keys that an earlier repair has flagged, and this one may have lost those flags.
        bool areKeysNamed = losses.AreKeysNamed && identity is not null && !SystemRow.HasLostRanges(identity);
        added = added.ConvertAll(range => range with { IsJournalLost = isJournalLost, AreKeysNamed = areKeysNamed && !isJournalLost });

        DriveStatus stored = await StatusRows.ReadAsync(key => index.GetAsync(IndexFamily.System, key), wasRecovering);
        IndexBatch batch = CreateStatus(
            [.. earlier.Ranges, .. added], hasLostWrites || hasLostStatus ? stored.After(DriveEvent.LostWrites)! : stored);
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

    private static async ValueTask<byte[]?> FindRecordedAsync(IDriveIndex index, IndexLosses losses)
    {
        byte[]? row = await index.GetAsync(IndexFamily.System, LossRow.Key);
        byte[]? stored = await index.GetAsync(IndexFamily.Journal, LossRow.CopyKey);
        byte[]? copy = CopyRow.TryDecode(LossRow.CopyKey, stored);
        bool mayBeOutdated = losses.Ranges.Any(range => range.Family == IndexFamily.System
            && !KeyOrder.IsBelow(LossRow.Key, range.Lower.Span)
            && KeyOrder.IsBelow(LossRow.Key, range.Upper.Span));
        return mayBeOutdated ? copy ?? row : row ?? copy;
    }

    private IndexBatch CreateStatus(LostRange[] ranges, DriveStatus status)
    {
        IndexBatch batch = new();
        Array.ForEach(LossRow.EncodeBoth(ranges), row => batch.Put(row.Family, row.Key, row.Row));
        status = status.After(DriveEvent.ShardRetained) ?? status;
        foreach ((byte[] key, byte[]? row) in StatusRows.Encode(drive, status, hasLostRanges: ranges.Length > 0))
        {
            if (row is null)
            {
                batch.Delete(IndexFamily.System, key);
            }
            else
            {
                batch.Put(IndexFamily.System, key, row);
            }
        }

        // The repair may have changed heads without their copies, or lost copies.
        batch.Delete(IndexFamily.System, RecoveryKeys.Duplicated);
        return batch;
    }

    private static async ValueTask ConfirmAsync(IDriveIndex index, List<LostRange> ranges, LossState earlier)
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
                        && RegisterHead.Decode(encoded, row) is var head
                        && !head.IsExaminedSince(range.Ballot)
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

    private async ValueTask FlagAsync(IDriveIndex index, List<LostRange> ranges, Ballot ballot)
    {
        LossState added = new() { Ranges = [.. ranges] };
        ReadOnlyMemory<byte> after = NamePrefix;
        while (await IndexPage.ReadAsync(index, IndexFamily.Journal, after, PageRows, PageBytes) is [var first, ..] page
            && first.Key.AsSpan().StartsWith(NamePrefix))
        {
            IndexBatch batch = new();
            foreach (byte[] name in page.Select(row => row.Key).Where(name => name.AsSpan().StartsWith(NamePrefix)))
            {
                after = name;
                batch.Delete(IndexFamily.Journal, name);
                RegisterKey key = RegisterKey.FromEncoded(name[NamePrefix.Length..^1]);
                if ((KeyDamage)name[^1] != KeyDamage.ShardLost && added.FindBallot(key) is not null)
                {
                    RegisterHead head = (await ReadHeadAsync(index, key)).Examine(ballot) with { IsDamaged = true };
                    batch.Put(IndexFamily.Heads, key.Encoded, head.Encode(key.Encoded.Span));
                    if (IsRemovingCurrent(head) && added.FindBallot(key, onlyOfHeads: true) is null)
                    {
                        // Its commit would make an older version current, possibly in the place of a lost one.
                        ranges.Add(new LostRange(new IndexRange(IndexFamily.Heads, key.Encoded, KeyOrder.After(key.Encoded.Span)), ballot));
                        added.Ranges = [.. ranges];
                    }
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

    private static bool IsRemovingCurrent(RegisterHead head) =>
        head.Current is { } current && head.Entries.Any(entry => entry.Value.IsRemoved && entry.Slot == current.Slot);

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

using Cairn.Drives.Index;
using Cairn.Drives.Index.Log;
using Cairn.Drives.Index.Packs;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Salvage;

/// <summary>Copies the rows of a scan into a new index, and makes them consistent with each other.</summary>
/// <remarks>
/// Steps: (1) copy the registers and the journal; (2) copy the shards (<see cref="ShardCopy"/>); (3) check the registers
/// that a loss may concern (<see cref="RegisterCheck"/>); (4) copy the drive's own rows.
/// Concurrency: one caller, whose thread waits for the device. Failure: the new index is incomplete, and must be discarded.
/// </remarks>
internal sealed class IndexCopy(IndexScan scan, IndexBuilder index, CancellationToken cancellationToken)
{
    // These rows describe the old log, or promise that the index is as it was at a clean shutdown.
    private static readonly byte[][] NotCopied =
    [
        LogCheckpoint.Key, PendingHeads.Key, RecentKeys.Key, SystemRow.CleanKey, SystemRow.PendingKey, RecoveryKeys.Recalled,
        RecoveryKeys.Rebuild,
    ];

    private Ballot _highest;

    public IndexScan Scan => scan;

    public IndexBuilder Index => index;

    /// <summary>The inline shards that an interrupted renewal of an older release has left.</summary>
    public required PackScan RescuedShards { get; init; }

    /// <summary>Returns the size of a shard's file, or null if there is none.</summary>
    public required Func<DataId, long?> FindFileSize { get; init; }

    public required Action<RegisterKey, KeyDamage> Report { get; init; }

    public required Action<long> OnProgress { get; init; }

    public long Rows { get; private set; }

    /// <summary>Whether rows may be lost outside the lost ranges, so that all of them have to be checked.</summary>
    public bool ChecksAll { get; private set; }

    /// <exception cref="DriveIoException">The index belongs to another drive, or the device failed.</exception>
    public IndexLosses Run(DriveId drive)
    {
        bool wasRecovering = ReadIdentity(drive);
        ChecksAll = wasRecovering || !scan.HasAllTables || scan.LostRecords.Count > 0;
        foreach (IndexFamily family in (IndexFamily[])[IndexFamily.Heads, IndexFamily.Versions, IndexFamily.Journal])
        {
            foreach (ScannedRow row in Read(family))
            {
                Put(family, row.Key, row.Value!); // (1)
                Ballot promised = family == IndexFamily.Heads ? RegisterHead.Decode(row.Key, row.Value).Promised : _highest;
                _highest = promised > _highest ? promised : _highest;
            }
        }

        // The ranges that the next steps add follow from the gap, but a damaged table can have held changes of any age.
        bool hasLostRows = scan.Lost.HasAny(IndexFamily.Heads) || scan.Lost.HasAny(IndexFamily.Versions);
        BallotWindow? gap = scan.LogGap is not null && hasLostRows ? BallotWindow.All : scan.LogGap;
        ShardCopy shards = new(this);
        shards.Run(); // (2)
        RegisterCheck registers = new(this, shards);
        registers.Run(); // (3)
        Array.ForEach(scan.LogGapKeys ?? [], LoseChange);
        CopyStatus(); // (4)
        IndexRange[] ranges = scan.Lost.ToArray();
        return new IndexLosses
        {
            Ranges = ranges,
            Records = scan.LostRecords,
            LogGap = gap,
            AreRecordsInRanges = scan.LogGapKeys is not null,
            AreKeysNamed = !ChecksAll && !registers.HasGuessed && ranges.All(range => range.Family == IndexFamily.Heads),
        };
    }

    /// <summary>Lists the rows of a family of the scan, until the copy is canceled.</summary>
    public IEnumerable<ScannedRow> Read(IndexFamily family) => scan.Read(family).Select(row =>
    {
        ThrowIfCanceled();
        return row;
    });

    public void ThrowIfCanceled() => cancellationToken.ThrowIfCancellationRequested();

    public void Put(IndexFamily family, byte[] key, byte[] row)
    {
        index.Put(family, key, row);
        OnProgress(++Rows);
    }

    public bool MayLackVersions(RegisterKey key) =>
        scan.Lost.Overlaps(IndexFamily.Versions, KeyOrder.After(key.Encoded.Span), VersionRow.UpperBound(key.Encoded.Span));

    /// <summary>Reports a register whose head is lost, and makes sure that a lost range covers it.</summary>
    public void LoseHead(RegisterKey key)
    {
        index.Delete(IndexFamily.Heads, key.Encoded);
        scan.Lost.Add(IndexFamily.Heads, key.Encoded);
        Report(key, KeyDamage.RecordLost);
    }

    private void LoseChange(IndexKey row)
    {
        ReadOnlySpan<byte> register = row.Family == IndexFamily.Heads ? row.Bytes.Span : VersionRow.RegisterOf(row.Bytes.Span);
        bool isKept = index.Find(row.Family, row.Bytes.Span) is not null;
        scan.Lost.Add(row.Family, row.Bytes);
        Report(RegisterKey.FromEncoded(register.ToArray()), isKept ? KeyDamage.MayBeOutdated : KeyDamage.RecordLost);
    }

    /// <returns>Whether the drive was recovering.</returns>
    private bool ReadIdentity(DriveId drive)
    {
        ScannedRow row = scan.Find(IndexFamily.System, SystemRow.IdentityKey);
        if (RowSeal.IsIntact(IndexFamily.System, row.Key, row.Value))
        {
            (DriveId owner, bool isRecovering) = SystemRow.DecodeIdentity(row.Value);
            if (owner != drive)
            {
                throw new DriveIoException(
                    DriveFault.Corrupt, $"The index belongs to drive {owner}, not to {drive}. Move it back to its drive.");
            }

            return isRecovering;
        }

        // Every index has this row, so its absence without a known loss shows that any number of tables is missing.
        if (row is { Value: null, Doubt: RowDoubt.None })
        {
            Array.ForEach(Enum.GetValues<IndexFamily>(), family => scan.Lost.Add(family, default, KeyOrder.End));
        }

        return false;
    }

    private void CopyStatus()
    {
        foreach (ScannedRow row in Read(IndexFamily.System).Where(row => !NotCopied.Any(key => KeyOrder.Compare(key, row.Key) == 0)))
        {
            if (RowSeal.IsIntact(IndexFamily.System, row.Key, row.Value))
            {
                Put(IndexFamily.System, row.Key, row.Value!);
            }
            else
            {
                scan.Lost.Add(IndexFamily.System, row.Key);
            }
        }

        byte[] highest = SystemRow.HighestKey;
        if (_highest > (index.Find(IndexFamily.System, highest) is { } stored ? SystemRow.DecodeBallot(highest, stored) : Ballot.Zero))
        {
            index.Put(IndexFamily.System, highest, SystemRow.EncodeBallot(highest, _highest));
        }
    }
}

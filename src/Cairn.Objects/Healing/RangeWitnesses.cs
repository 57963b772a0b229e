using Cairn.Drives;
using Cairn.Drives.Losses;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Quorum;

namespace Cairn.Objects.Healing;

/// <summary>Collects the evidence of what one drive should hold in a stretch of keys.</summary>
/// <remarks>
/// A read quorum of other voting drives is always enough. Without one, any drive may hold the only trace of a write, so
/// all must respond. An outdated drive is the exception, because it returns only after the others vote again.
/// See: docs/design/lost-ranges.md.
/// </remarks>
/// <param name="target">The drive that is being restored.</param>
/// <param name="sources">The reports of the drives.</param>
/// <param name="votes">The drives that have responded, and whether each of them votes on the keys.</param>
/// <param name="isInStretch">Whether a key belongs to the stretch.</param>
internal sealed class RangeWitnesses(
    DriveHandle target, RangeSources sources, IReadOnlyDictionary<DriveHandle, bool> votes, Func<RegisterKey, bool> isInStretch)
{
    private const int PageSize = 1000;

    private readonly Dictionary<DriveHandle, bool> _isBehind = [];

    /// <summary>Whether the other drives have a read quorum.</summary>
    public bool HasQuorum(Partition partition) =>
        partition.Quorums.CanRead(FindVoters(partition) - partition.Find(replica => replica.Members[0].Drive == target));

    /// <summary>Whether the commit protocol can also settle an open value.</summary>
    public bool CanSettle(Partition partition) => HasQuorum(partition) && partition.Quorums.CanWrite(FindVoters(partition));

    /// <returns>Null if a drive that is needed has not responded.</returns>
    public async ValueTask<LossEvidence?> FindEvidenceAsync(Partition partition)
    {
        LossReport[] reports = [.. partition.Drives.Select(replica => GetReport(replica.Members[0].Drive))];
        if (HasQuorum(partition))
        {
            return new LossEvidence(partition.Quorums, reports, behind: default);
        }

        if (partition.Drives.SelectMany(replica => replica.Members)
            .Any(member => !votes.ContainsKey(member.Drive) && !sources.Outdated.Contains(member.Drive)))
        {
            return null;
        }

        PositionSet behind = default;
        foreach (int position in partition.All)
        {
            DriveHandle drive = partition.Drives[position].Members[0].Drive;
            if (!_isBehind.TryGetValue(drive, out bool isBehind))
            {
                isBehind = reports[position].Rows == LossReport.Everything.Rows || await MayHaveMissedAsync(drive);
                _isBehind[drive] = isBehind;
            }

            behind = isBehind ? behind.With(position) : behind;
        }

        return new LossEvidence(partition.Quorums, reports, behind);
    }

    /// <summary>Whether all drives have responded, and each of them votes or has named the keys whose data it may have lost.</summary>
    /// <remarks>Buckets, documents and the change log need no shards, so nothing would name their lost records.</remarks>
    public bool AreKeysNamed(Partition partition, RegisterSpace space) =>
        space is RegisterSpace.Objects or RegisterSpace.Parts or RegisterSpace.Uploads or RegisterSpace.Fallbacks
        && partition.Quorums.Established == partition.All
        && partition.Drives.All(replica => replica.Members is [var only]
            && (votes.GetValueOrDefault(only.Drive) || GetReport(only.Drive).AreKeysNamed));

    /// <summary>Whether the ranges of all drives overlap only because the keys of different tables interleave.</summary>
    /// <remarks>If the drives had lost the same rows, or one of them a part of what the others have lost, it would report none.</remarks>
    public bool AreLossesDistinct(Partition partition) =>
        partition.Drives.All(replica => GetReport(replica.Members[0].Drive).HasDistinctLoss);

    /// <summary>Whether every drive may have lost rows of any age.</summary>
    public bool AreAllBlind(Partition partition) =>
        partition.Drives.All(replica => GetReport(replica.Members[0].Drive).Rows == BallotWindow.All);

    /// <summary>Whether the restore may go on without proof. All drives must respond, and a read quorum must know its losses.</summary>
    /// <remarks>A lost table can have held a bucket or a policy of any age, so only an operator may give such records up.</remarks>
    public bool AllowsGuess(Partition partition, RegisterSpace space) =>
        partition.Drives.SelectMany(replica => replica.Members).All(member => votes.ContainsKey(member.Drive))
        && partition.Quorums.CanRead(partition.Find(replica => GetReport(replica.Members[0].Drive) != LossReport.Everything))
        && !(space is RegisterSpace.Buckets or RegisterSpace.Documents && AreAllBlind(partition));

    /// <summary>Whether a journal shows that any of the drives has missed a write in the stretch.</summary>
    public async ValueTask<bool> MayAnyHaveMissedAsync()
    {
        foreach (DriveHandle drive in votes.Keys)
        {
            if (await MayHaveMissedAsync(drive))
            {
                return true;
            }
        }

        return false;
    }

    private LossReport GetReport(DriveHandle drive)
    {
        if (!votes.TryGetValue(drive, out bool isVoting))
        {
            return LossReport.Everything;
        }

        return isVoting ? default : sources.Reports.GetValueOrDefault(drive, LossReport.Everything);
    }

    // A drive that is arriving at a position does not hold all of it yet.
    private PositionSet FindVoters(Partition partition) =>
        partition.Find(replica => votes.GetValueOrDefault(replica.Members[0].Drive));

    private async ValueTask<bool> MayHaveMissedAsync(DriveHandle witness)
    {
        foreach (DriveHandle journal in votes.Keys.Where(drive => drive != witness))
        {
            DriveResult<IReadOnlyList<MissedWrite>> lines = await journal.ListMissedAsync(witness.Id, after: null, PageSize);
            if (!lines.IsOk || lines.Value.Count >= PageSize || lines.Value.Any(line => isInStretch(line.Key)))
            {
                return true;
            }
        }

        return false;
    }
}

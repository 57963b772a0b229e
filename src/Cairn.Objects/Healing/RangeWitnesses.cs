using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Quorum;

namespace Cairn.Objects.Healing;

/// <summary>Decides whether the other drives can tell what one drive should hold in a stretch of keys.</summary>
/// <remarks>
/// A read quorum of voting drives always can. If too many drives have lost the same keys for that, a single voting
/// drive is enough, provided that every drive responds and no journal lists a write there that it has missed.
/// See: docs/design/lost-ranges.md.
/// </remarks>
/// <param name="target">The drive that is being restored.</param>
/// <param name="votes">The other drives that have responded, and whether each of them votes on the keys.</param>
/// <param name="isInStretch">Whether a key belongs to the stretch.</param>
internal sealed class RangeWitnesses(
    DriveHandle target, IReadOnlyDictionary<DriveHandle, bool> votes, Func<RegisterKey, bool> isInStretch)
{
    private const int PageSize = 1000;

    private readonly Dictionary<DriveHandle, bool> _isComplete = [];

    public bool HasQuorum(Partition partition) => partition.Quorums.CanRead(FindVoters(partition));

    /// <summary>Returns a voting drive that holds every committed value of the stretch, or null if none is known to.</summary>
    public async ValueTask<DriveHandle?> FindCompleteAsync(Partition partition)
    {
        IEnumerable<DriveReplica> members = partition.Drives.SelectMany(replica => replica.Members);
        if (members.Any(member => member.Drive != target && !votes.ContainsKey(member.Drive)))
        {
            return null;
        }

        // A position that a change of the code has added holds only what has been copied to it so far.
        foreach (int position in FindVoters(partition) & partition.Quorums.Established)
        {
            DriveHandle voter = partition.Drives[position].Members[0].Drive;
            if (!_isComplete.TryGetValue(voter, out bool isComplete))
            {
                _isComplete[voter] = isComplete = !await MayHaveMissedAsync(voter);
            }

            if (isComplete)
            {
                return voter;
            }
        }

        return null;
    }

    // A drive that is arriving at a position does not hold all of it yet.
    private PositionSet FindVoters(Partition partition) =>
        partition.Find(replica => votes.GetValueOrDefault(replica.Members[0].Drive));

    private async ValueTask<bool> MayHaveMissedAsync(DriveHandle voter)
    {
        foreach (DriveHandle journal in votes.Keys.Append(target).Where(drive => drive != voter))
        {
            DriveResult<IReadOnlyList<MissedWrite>> lines = await journal.ListMissedAsync(voter.Id, after: null, PageSize);
            if (!lines.IsOk || lines.Value.Count >= PageSize || lines.Value.Any(line => isInStretch(line.Key)))
            {
                return true;
            }
        }

        return false;
    }
}

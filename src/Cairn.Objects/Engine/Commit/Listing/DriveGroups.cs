using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Layout;

namespace Cairn.Objects.Engine.Commit.Listing;

/// <summary>The distinct sets of drives that hold partitions. Immutable.</summary>
/// <remarks>
/// Purpose: partitions on the same drives need the same drives in a listing, so they form one group. If the number of
/// drives equals the partition width, there is a single group, however many partitions there are.
/// A joint position takes part in a listing only if both of its drives do, so each of them is recorded with its
/// partner. A partition with two quorum rules belongs to one group for each rule.
/// </remarks>
internal sealed class DriveGroups
{
    private readonly List<int> _readQuorums = [];
    private readonly int[][] _groupsOf;
    private readonly (int Group, int Partner)[][] _jointGroupsOf;

    public DriveGroups(IReadOnlyList<Partition> partitions, int driveCount)
    {
        HashSet<string> known = new(StringComparer.Ordinal);
        List<int>[] groupsOf = [.. Enumerable.Range(0, driveCount).Select(_ => new List<int>())];
        List<(int, int)>[] jointGroupsOf = [.. Enumerable.Range(0, driveCount).Select(_ => new List<(int, int)>())];
        foreach ((Partition partition, QuorumRule rule) in partitions.SelectMany(
            partition => partition.Quorums.Rules, (partition, rule) => (partition, rule)))
        {
            int[][] positions = [.. partition.Drives.Take(rule.Width).Select(replica =>
                (int[])[.. replica.Members.Select(member => member.Drive.Index)])];
            string drives = string.Join(',', positions.Select(members => string.Join('+', members)).Order(StringComparer.Ordinal));
            if (!known.Add($"{rule.Read} of {drives}"))
            {
                continue;
            }

            int group = known.Count - 1;
            _readQuorums.Add(rule.Read);
            foreach (int[] members in positions)
            {
                if (members.Length == 1)
                {
                    groupsOf[members[0]].Add(group);
                }
                else
                {
                    jointGroupsOf[members[0]].Add((group, members[1]));
                    jointGroupsOf[members[1]].Add((group, members[0]));
                }
            }
        }

        _groupsOf = [.. groupsOf.Select(list => list.ToArray())];
        _jointGroupsOf = [.. jointGroupsOf.Select(list => list.ToArray())];
        Count = known.Count;
        Drives = Enumerable.Range(0, driveCount).Count(drive => _groupsOf[drive].Length + _jointGroupsOf[drive].Length > 0);
    }

    public int Count { get; }

    /// <summary>The number of positions of a group that a listing needs.</summary>
    public int ReadQuorumOf(int group) => _readQuorums[group];

    /// <summary>The number of drives that hold partitions.</summary>
    public int Drives { get; }

    /// <summary>
    /// The groups in which a drive has a position to itself. The argument is its number in the layout.
    /// </summary>
    public ReadOnlySpan<int> Of(int drive) => _groupsOf[drive];

    /// <summary>The groups in which a drive shares a joint position, each with the other drive.</summary>
    public ReadOnlySpan<(int Group, int Partner)> JointOf(int drive) => _jointGroupsOf[drive];
}

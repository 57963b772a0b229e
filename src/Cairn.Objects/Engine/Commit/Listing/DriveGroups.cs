using System.Runtime.InteropServices;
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

    /// <param name="layout">The layout.</param>
    /// <param name="only">If given, all other partitions are ignored.</param>
    public DriveGroups(StoreLayout layout, int? only = null)
    {
        int driveCount = layout.Drives.Count;
        List<int>[] groupsOf = [.. Enumerable.Range(0, driveCount).Select(_ => new List<int>())];
        List<(int, int)>[] jointGroupsOf = [.. Enumerable.Range(0, driveCount).Select(_ => new List<(int, int)>())];
        foreach (QuorumRule rule in layout.QuorumRules.Distinct())
        {
            // The bytes of a partition's sorted positions serve as a string, so a known group costs no allocation.
            var known = new HashSet<string>(StringComparer.Ordinal).GetAlternateLookup<ReadOnlySpan<char>>();
            uint[] positions = new uint[rule.Width];
            for (int partition = only ?? 0; partition < (only + 1 ?? StoreLayout.PartitionCount); partition++)
            {
                ReadOnlySpan<ushort> drives = layout.DrivesOf(partition);
                for (int position = 0; position < positions.Length; position++)
                {
                    int ahead = layout.JointAt(partition, position)?.Arriving ?? drives[position];
                    positions[position] = ((uint)drives[position] << 16) | (uint)ahead;
                }

                Array.Sort(positions);
                if (known.Add(MemoryMarshal.Cast<uint, char>(positions.AsSpan())))
                {
                    AddGroup(rule.Read, positions);
                }
            }
        }

        _groupsOf = [.. groupsOf.Select(list => list.ToArray())];
        _jointGroupsOf = [.. jointGroupsOf.Select(list => list.ToArray())];
        Count = _readQuorums.Count;
        Drives = Enumerable.Range(0, driveCount).Count(drive => _groupsOf[drive].Length + _jointGroupsOf[drive].Length > 0);

        // Each position holds the number of its drive, and then that of the drive to which it moves or the same again.
        void AddGroup(int readQuorum, uint[] positions)
        {
            int group = _readQuorums.Count;
            _readQuorums.Add(readQuorum);
            foreach (uint position in positions)
            {
                (int drive, int arriving) = ((int)(position >> 16), (int)(position & ushort.MaxValue));
                if (drive == arriving)
                {
                    groupsOf[drive].Add(group);
                }
                else
                {
                    jointGroupsOf[drive].Add((group, arriving));
                    jointGroupsOf[arriving].Add((group, drive));
                }
            }
        }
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

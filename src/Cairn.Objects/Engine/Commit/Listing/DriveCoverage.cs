namespace Cairn.Objects.Engine.Commit.Listing;

/// <summary>Counts, for each group of drives, how many of its positions take part in a listing.</summary>
/// <remarks>
/// Invariants: when the coverage is complete, at least a read quorum of each partition takes part. Every value that was
/// chosen before these positions responded is therefore on at least one of them.
/// </remarks>
internal sealed class DriveCoverage(DriveGroups groups)
{
    private readonly int[] _heard = new int[groups.Count];
    private readonly HashSet<int> _drives = [];
    private int _lacking = groups.Count;

    public bool IsComplete => _lacking == 0;

    /// <summary>Whether this drive belongs to a partition that has no read quorum in the listing yet.</summary>
    public bool Needs(int drive)
    {
        foreach (int group in groups.Of(drive))
        {
            if (_heard[group] < groups.ReadQuorumOf(group))
            {
                return true;
            }
        }

        foreach ((int group, _) in groups.JointOf(drive))
        {
            if (_heard[group] < groups.ReadQuorumOf(group))
            {
                return true;
            }
        }

        return false;
    }

    public void Add(int drive)
    {
        _drives.Add(drive);
        foreach (int group in groups.Of(drive))
        {
            Hear(group);
        }

        foreach ((int group, int partner) in groups.JointOf(drive))
        {
            if (_drives.Contains(partner))
            {
                Hear(group);
            }
        }
    }

    public void Remove(int drive)
    {
        _drives.Remove(drive);
        foreach (int group in groups.Of(drive))
        {
            Miss(group);
        }

        foreach ((int group, int partner) in groups.JointOf(drive))
        {
            if (_drives.Contains(partner))
            {
                Miss(group);
            }
        }
    }

    private void Hear(int group) => _lacking -= ++_heard[group] == groups.ReadQuorumOf(group) ? 1 : 0;

    private void Miss(int group) => _lacking += _heard[group]-- == groups.ReadQuorumOf(group) ? 1 : 0;
}

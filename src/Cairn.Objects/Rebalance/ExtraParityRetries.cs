using Cairn.Objects.Engine;
using Cairn.Objects.Layout;

namespace Cairn.Objects.Rebalance;

/// <summary>The versions that could not be re-encoded, so that another attempt needs no listing.</summary>
/// <remarks>
/// Invariants: a version that does not fit leaves only its partition. That is listed again only after a retry has
/// succeeded, so versions that keep failing cause no listing.
/// Concurrency: any caller.
/// </remarks>
/// <param name="maxVersions">The number of versions that fit.</param>
internal sealed class ExtraParityRetries(int maxVersions)
{
    private readonly Lock _gate = new();
    private readonly List<RepairTicket> _versions = [];
    private readonly HashSet<int> _overflow = [];

    public int Count
    {
        get
        {
            lock (_gate)
            {
                return _versions.Count;
            }
        }
    }

    public void Add(RepairTicket version)
    {
        lock (_gate)
        {
            if (_versions.Contains(version))
            {
                return;
            }

            if (_versions.Count < maxVersions)
            {
                _versions.Add(version);
            }
            else
            {
                _overflow.Add(StoreLayout.PartitionOf(version.Key));
            }
        }
    }

    /// <summary>Returns the versions in the given partitions.</summary>
    public RepairTicket[] Find(Func<int, bool> isWanted)
    {
        lock (_gate)
        {
            return [.. _versions.Where(version => isWanted(StoreLayout.PartitionOf(version.Key)))];
        }
    }

    /// <summary>Removes the versions that need no further attempt.</summary>
    /// <returns>The partitions that must be listed again.</returns>
    public int[] Remove(IReadOnlyCollection<RepairTicket> finished)
    {
        lock (_gate)
        {
            if (_versions.RemoveAll(finished.Contains) == 0)
            {
                return [];
            }

            int[] overflow = [.. _overflow];
            _overflow.Clear();
            return overflow;
        }
    }
}

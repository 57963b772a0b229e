using System.Collections;
using Cairn.Objects.Layout;

namespace Cairn.Objects.Engine.Quorum;

/// <summary>The partitions of one layout, each of which is created when it is first used.</summary>
/// <remarks>
/// Purpose: a layout change goes through many epochs, and most of them are replaced before requests reach every
/// partition.
/// Concurrency: any caller. All callers get the same instance for a partition.
/// </remarks>
internal sealed class PartitionList(StoreLayout layout, IReadOnlyList<DriveHandle> drives) : IReadOnlyList<Partition>
{
    private readonly Partition?[] _partitions = new Partition?[StoreLayout.PartitionCount];
    private readonly HashSet<int> _left = [.. layout.Progress.Leftovers.Select(leftover => leftover.Partition)];
    private readonly Quorums _quorums = new(layout.QuorumRules);

    public int Count => _partitions.Length;

    public Partition this[int index] => Volatile.Read(ref _partitions[index]) ?? Create(index);

    public IEnumerator<Partition> GetEnumerator()
    {
        for (int index = 0; index < Count; index++)
        {
            yield return this[index];
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private Partition Create(int index)
    {
        Partition created = new(index, layout, drives, _quorums) { HasFormerDrive = _left.Contains(index) };
        return Interlocked.CompareExchange(ref _partitions[index], created, null) ?? created;
    }
}

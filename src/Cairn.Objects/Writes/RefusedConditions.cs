using Cairn.Drives.Registers;
using Cairn.Objects.Layout;

namespace Cairn.Objects.Writes;

/// <summary>Remembers where the last conditional write was refused, to predict the outcome of the next one.</summary>
/// <remarks>
/// Purpose: a write that finds out for itself that its condition fails has cost a sync, and has outbid other writers of the key.
/// Clients that poll a lock must not do that to its holder, so their conditions are checked with a read first.
/// Concurrency: any caller. Keys of one partition share a prediction, and a wrong one only costs time.
/// </remarks>
internal sealed class RefusedConditions
{
    private readonly bool[] _wasRefused = new bool[StoreLayout.PartitionCount];

    public bool IsRefusalLikely(RegisterKey key) => _wasRefused[StoreLayout.PartitionOf(key)];

    public void Note(RegisterKey key, ObjectError outcome) => _wasRefused[StoreLayout.PartitionOf(key)] = outcome != ObjectError.None;
}

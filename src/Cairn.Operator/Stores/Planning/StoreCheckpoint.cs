namespace Cairn.Operator.Stores.Planning;

/// <summary>The facts that the operator cannot observe again after a restart. They are kept in the Store's status.</summary>
/// <param name="Revision">The last revision that ran on all nodes. A rollback returns to it.</param>
/// <param name="Nodes">The number of nodes that form the store, or that the last known layout had.</param>
internal sealed record StoreCheckpoint(string Revision, int Nodes)
{
    public bool IsFormed { get; init; }

    public FailedUpgrade? Failed { get; init; }

    public IReadOnlyList<Outage> Outages { get => field ?? []; init; }
}

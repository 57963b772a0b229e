using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Commit;

/// <summary>Recognizes the journal lines that the commits of this node have caused.</summary>
/// <remarks>
/// Purpose: a slow drive misses writes of all nodes. If each of them healed all lines, the cost of a missed write would
/// grow with the cluster.
/// Invariants: a ballot that was added is always recognized. Others may be too, because only the process that issued
/// a ballot is remembered, and only by a hash.
/// Concurrency: any caller.
/// </remarks>
internal sealed class ReportedMisses
{
    // Several times the number of nodes in the largest store, so that few processes share an entry.
    private const int Entries = 4096;

    private readonly bool[] _issuers = new bool[Entries];

    public void Add(Ballot ballot) => Volatile.Write(ref _issuers[ballot.Incarnation % Entries], true);

    public bool MayContain(Ballot ballot) => Volatile.Read(ref _issuers[ballot.Incarnation % Entries]);
}

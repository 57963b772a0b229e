using Cairn.Primitives.Ids;

namespace Cairn.Cluster.Membership;

/// <summary>
/// What a node announces about itself. Only that node creates its records, and the others forward them unchanged.
/// </summary>
/// <remarks>
/// Invariants: a change of any field increases the incarnation, so the incarnation and the run together identify the
/// content. Of two records of a node, the one with the higher incarnation wins. If those are equal, the higher run
/// wins.
/// </remarks>
internal sealed record MemberRecord
{
    public required NodeId Id { get; init; }

    /// <summary>
    /// A random number chosen at each start of the process. It reveals a restart, or two nodes that share an ID.
    /// </summary>
    public required ulong Run { get; init; }

    /// <summary>
    /// The node increases this number to announce a change, or to refute a claim that it is suspect or has failed.
    /// </summary>
    public required ulong Incarnation { get; init; }

    /// <summary>The node's state, which is never Failed.</summary>
    public required NodeState State { get; init; }

    /// <summary>The highest message format that the node reads.</summary>
    public required byte Protocol { get; init; }

    /// <summary>The address of the node's cluster port, in the form that the link uses.</summary>
    public required string Address { get; init; }

    public string PublicAddress { get; init; } = "";

    public string Zone { get; init; } = "";

    public string ProgramVersion { get; init; } = "";

    /// <summary>Bytes that membership passes on without interpreting them.</summary>
    public ReadOnlyMemory<byte> Metadata { get; init; }

    /// <summary>Returns a positive number if this record wins over the other one.</summary>
    public int CompareOrder(MemberRecord other) => CompareOrder(Incarnation, Run, other.Incarnation, other.Run);

    public static int CompareOrder(ulong incarnation, ulong run, ulong otherIncarnation, ulong otherRun)
    {
        int order = incarnation.CompareTo(otherIncarnation);
        return order != 0 ? order : run.CompareTo(otherRun);
    }
}

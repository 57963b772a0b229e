using Cairn.Primitives.Ids;

namespace Cairn.Cluster.Membership;

/// <summary>An immutable snapshot of a member, for use by the rest of the node.</summary>
public sealed record MemberView
{
    public required NodeId Id { get; init; }

    public required NodeState State { get; init; }

    /// <summary>
    /// True if this node or another one found the member unresponsive, and the member has not refuted that yet.
    /// </summary>
    public bool IsSuspect { get; init; }

    /// <summary>False if the member responds to other nodes but not directly to this one.</summary>
    public bool IsDirect { get; init; } = true;

    /// <summary>Identifies the node's process. It changes with each restart.</summary>
    public required ulong Run { get; init; }

    public required ulong Incarnation { get; init; }

    public required string Address { get; init; }

    public required string PublicAddress { get; init; }

    public required string Zone { get; init; }

    public required string ProgramVersion { get; init; }

    public required ReadOnlyMemory<byte> Metadata { get; init; }

    internal static MemberView Of(MemberRecord record) => new()
    {
        Id = record.Id,
        State = record.State,
        Run = record.Run,
        Incarnation = record.Incarnation,
        Address = record.Address,
        PublicAddress = record.PublicAddress,
        Zone = record.Zone,
        ProgramVersion = record.ProgramVersion,
        Metadata = record.Metadata,
    };

    internal static MemberView Of(Member member) => Of(member.Record) with
    {
        State = member.State,
        IsSuspect = member.Liveness == Liveness.Suspect,
        IsDirect = member.IsDirect,
    };
}

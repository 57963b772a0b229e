using Cairn.Cluster.Agreement;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Formation;

/// <summary>A node that has reported for a re-formation.</summary>
internal sealed record ReformNode(string Name, ReformReport Report)
{
    /// <summary>Null if the node has no vote.</summary>
    public AcceptorState? Vote { get; } = Report.Vote is [] ? null : AgreementCodec.DecodeState(Report.Vote);

    public NodeHistory History { get; } = NodeHistory.Decode(Report.History);

    public IReadOnlyList<DriveId> Drives { get; } = [.. Report.Drives.Select(id => new DriveId(id))];
}

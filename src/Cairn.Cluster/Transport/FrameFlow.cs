using Cairn.Primitives.Scheduling;

namespace Cairn.Cluster.Transport;

/// <summary>The frames of one shard on one connection. They keep their order, but other frames may overtake them.</summary>
/// <remarks>A flow that is created by background work stays background work.</remarks>
internal sealed class FrameFlow
{
    public bool IsBackground { get; } = BackgroundScope.IsActive;

    /// <summary>The virtual time of the flow's last frame. Only its <see cref="FairQueue{T}"/> uses this.</summary>
    public long Finish { get; set; }
}

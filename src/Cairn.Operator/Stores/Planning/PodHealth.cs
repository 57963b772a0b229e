namespace Cairn.Operator.Stores.Planning;

/// <summary>The state of a node's pod, from worst to best.</summary>
internal enum PodHealth
{
    Missing,
    Terminating,
    NotReady,
    Ready,

    /// <summary>The pod has been ready for <c>spec.minReadySeconds</c>.</summary>
    Available,
}

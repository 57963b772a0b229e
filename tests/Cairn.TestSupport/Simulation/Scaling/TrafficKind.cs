namespace Cairn.TestSupport.Simulation.Scaling;

/// <summary>Why a frame was sent.</summary>
internal enum TrafficKind
{
    /// <summary>Requests and all that follows from them except marks, such as commits and the change log.</summary>
    Work,

    /// <summary>Pings, the states of drives, and polls of the layout.</summary>
    Heartbeat,

    Marks,
}

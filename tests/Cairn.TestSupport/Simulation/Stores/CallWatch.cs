using Cairn.Drives.Registers;

namespace Cairn.TestSupport.Simulation.Stores;

/// <summary>Lets a run observe and delay the calls of the coordinators to the drives.</summary>
internal sealed class CallWatch
{
    /// <summary>Some calls are delayed on their way.</summary>
    public bool AreLate { get; set; } = true;

    /// <summary>Called after a drive has accepted a value.</summary>
    public Action<AcceptRequest> Accepted { get; set; } = static _ => { };

    /// <summary>Called before background work lists some partitions of a drive.</summary>
    public Action Scanning { get; set; } = static () => { };
}

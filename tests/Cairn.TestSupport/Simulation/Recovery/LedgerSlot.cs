using Cairn.Primitives.Ids;

namespace Cairn.TestSupport.Simulation.Recovery;

/// <summary>The history of a key without versions, or of one version. Its writes do not overlap.</summary>
internal sealed class LedgerSlot(string key, VersionId? version)
{
    public string Key => key;

    public VersionId? Version => version;

    /// <summary>The writes in their order. The first one stands for the absence before any write.</summary>
    public List<LedgerWrite> Writes { get; } = [new(null, TimeSpan.Zero)];

    /// <summary>The index of the newest acknowledged write that still had k intact shards after the faults.</summary>
    public int Survivor { get; set; }

    /// <summary>Whether the store has named this version in its list of losses.</summary>
    public bool WasListedAsLost { get; set; }

    /// <summary>Whether the operator has taken a remedy that warned of the return of an older state.</summary>
    public bool MayRevive { get; set; }

    public override string ToString() => $"{key} ({string.Join(", ", Writes)})";
}

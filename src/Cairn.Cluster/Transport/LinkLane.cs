namespace Cairn.Cluster.Transport;

/// <summary>
/// Selects one of a link's two connections, which are separate so that bulk data does not delay small calls. The values
/// are part of the wire protocol.
/// </summary>
public enum LinkLane : byte
{
    /// <summary>Small calls and one-way messages.</summary>
    Calls = 0,

    /// <summary>Shards.</summary>
    Bulk = 1,
}

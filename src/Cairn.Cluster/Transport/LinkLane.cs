namespace Cairn.Cluster.Transport;

/// <summary>
/// The two kinds of a link's connections, which are separate so that bulk data does not delay small calls. The values
/// are part of the wire protocol.
/// </summary>
/// <remarks>These are the first lanes of their kinds. Further call lanes are even, and bulk lanes are odd.</remarks>
public enum LinkLane : byte
{
    /// <summary>Small calls and one-way messages.</summary>
    Calls = 0,

    /// <summary>Shards.</summary>
    Bulk = 1,
}

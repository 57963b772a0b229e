namespace Cairn.Client.Admin;

/// <summary>A part of a node's memory budget that work reserves before it allocates.</summary>
/// <param name="Name">small_requests, large_requests, downloads or queries.</param>
/// <param name="CapacityBytes">Its size; 0 for the queries of a node without tables.</param>
/// <param name="UsedBytes">How much is reserved now.</param>
/// <param name="Waiting">How many requests wait for it now.</param>
/// <param name="Refused">How many requests got no memory since the node started.</param>
public sealed record MemoryShareReport(string Name, long CapacityBytes, long UsedBytes, int Waiting, long Refused);

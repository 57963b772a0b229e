namespace Cairn.Client.Admin;

/// <summary>What a bucket or a prefix holds, without parity and without unfinished uploads.</summary>
/// <param name="Size">Bytes of all versions.</param>
/// <param name="CurrentSize">Bytes of the current versions.</param>
/// <param name="Objects">Keys whose current version is no delete marker.</param>
/// <param name="Versions">Current and old ones, without delete markers.</param>
/// <param name="DeleteMarkers">Current and old ones.</param>
public sealed record UsageFigures(long Size, long CurrentSize, long Objects, long Versions, long DeleteMarkers);

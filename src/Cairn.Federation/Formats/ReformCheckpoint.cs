namespace Cairn.Federation.Formats;

/// <summary>The last re-formation of its cluster after which this site has begun to resync.</summary>
/// <param name="RetiredDrives">The number of drives that all re-formations until then have retired.</param>
internal sealed record ReformCheckpoint(int RetiredDrives);

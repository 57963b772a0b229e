namespace Cairn.Backup.Format;

/// <summary>Where a sealed block lies in a pack, in bytes.</summary>
public sealed record BlockAddress(string Pack, int Offset, int Length);

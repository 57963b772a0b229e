namespace Cairn.Cli.Backup.Format;

/// <summary>Where a sealed block lies in a pack, in bytes.</summary>
internal sealed record BlockAddress(string Pack, int Offset, int Length);

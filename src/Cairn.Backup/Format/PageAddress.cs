namespace Cairn.Backup.Format;

/// <summary>A row in the index of a layer.</summary>
internal sealed record PageAddress(string LastKey, BlockAddress Block);

namespace Cairn.Drives.Salvage;

/// <summary>The newest readable state of a key of a damaged index.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The row as it is stored, or null if it is deleted or was not found.</param>
/// <param name="Doubt">Whether a newer state may be lost.</param>
internal readonly record struct ScannedRow(byte[] Key, byte[]? Value, RowDoubt Doubt);

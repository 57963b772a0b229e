namespace Cairn.Drives.Index.Log;

/// <summary>A byte of a log file in which a reader has corrected a flipped bit.</summary>
/// <param name="File">The number of the file.</param>
/// <param name="Offset">The position in the file.</param>
/// <param name="Value">The byte as it was written.</param>
internal readonly record struct CorrectedByte(long File, long Offset, byte Value);

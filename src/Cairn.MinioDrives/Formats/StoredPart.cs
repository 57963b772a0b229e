namespace Cairn.MinioDrives.Formats;

/// <summary>One part of an object. An object from a single PUT has one part.</summary>
/// <param name="Number">The number that the client chose.</param>
/// <param name="StoredSize">The size after compression and encryption.</param>
/// <param name="PlainSize">The size that the client sent. It is zero or negative if MinIO did not record it.</param>
internal readonly record struct StoredPart(int Number, long StoredSize, long PlainSize);

namespace Cairn.Drives.Index;

/// <summary>Consecutive records of the write-ahead log that cannot be read.</summary>
/// <param name="File">The name of their log file, or null if the file is missing.</param>
/// <param name="Count">The number of records, or null if it is unknown.</param>
public readonly record struct LostRecords(string? File, long? Count);

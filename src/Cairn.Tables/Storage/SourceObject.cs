namespace Cairn.Tables.Storage;

/// <summary>One version of an object that a caller has been allowed to read with SQL.</summary>
/// <param name="Address">s3://bucket/key.</param>
/// <param name="Identity">Differs from that of every other object and version.</param>
/// <param name="SizeBytes">The size of its content.</param>
/// <param name="IsEncrypted">It is encrypted at rest, so a local copy must not outlive the statements that use it.</param>
/// <param name="CopyRangesAsync">Copies ranges to the same positions of a stream. Returns false if this version is not current.</param>
public sealed record SourceObject(
    string Address, string Identity, long SizeBytes, bool IsEncrypted,
    Func<IReadOnlyList<ByteRange>, Stream, CancellationToken, Task<bool>> CopyRangesAsync);

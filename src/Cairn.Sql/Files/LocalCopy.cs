using Cairn.Tables.Storage;

namespace Cairn.Sql.Files;

/// <summary>A sparse file that has some ranges of a stored file, at their own offsets.</summary>
/// <remarks>
/// Invariant: bytes are only ever added, and a path is never used again. Whoever can open the file can therefore rely on the ranges.
/// </remarks>
internal sealed record LocalCopy(string Path, RangeSet Ranges)
{
    public bool Has(IEnumerable<ByteRange> ranges) => ranges.All(range => Ranges.FindMissing(range) is null) && File.Exists(Path);
}

using Cairn.Drives.Registers;
using Cairn.Primitives.Checksums;

namespace Cairn.Drives.Records;

/// <summary>A row of System with the highest ballot of any revision in a group of registers.</summary>
/// <remarks>
/// Purpose: a <i>revision</i> is a value that uses shards which the drive already has, as after a change of tags or locks.
/// It leaves no other trace outside its own row, so a repair could not tell whether a damaged block held one.
/// Memory: the registers share 65,536 rows by their hashes, so no row ever has to be deleted.
/// See: docs/design/index-repair.md.
/// </remarks>
internal static class RevisionRow
{
    public static byte[] Key(RegisterKey register)
    {
        uint hash = Crc32C.Compute(register.Encoded.Span);
        return [.. "revised"u8, unchecked((byte)(hash >> 8)), unchecked((byte)hash)];
    }
}

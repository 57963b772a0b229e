using Cairn.Drives.Os;
using Cairn.Primitives.Codecs;

namespace Cairn.Drives.Index;

/// <summary>The parts that all rows of the index share.</summary>
/// <remarks>
/// Failure: only a bug can produce a malformed row with a valid checksum. Such a row is still reported as corrupt, so that one bad
/// row does not take the whole drive offline.
/// </remarks>
internal static class RowFormat
{
    /// <summary>Creates a reader that throws <see cref="DriveIoException"/> if the row is malformed.</summary>
    public static ByteReader Reader(ReadOnlyMemory<byte> row) =>
        new(row, static reason => new DriveIoException(DriveFault.Corrupt, $"A row is malformed: {reason}."));

    /// <summary>Whether a row of Shards has the layout 1 and the kind 2, and so names a file. This does not verify it.</summary>
    public static bool NamesFile(ReadOnlySpan<byte> row) => row is [1, 2, ..];

    /// <summary>Reads the first byte of a row, which is the version of its layout, and rejects any other version.</summary>
    public static void ExpectVersion(this ref ByteReader reader, byte supported)
    {
        byte version = reader.Byte();
        if (version != supported)
        {
            throw new DriveIoException(
                DriveFault.NewerFormat,
                $"An index row has format {version}, but this release reads up to {supported}. Start a newer release on this drive.");
        }
    }
}

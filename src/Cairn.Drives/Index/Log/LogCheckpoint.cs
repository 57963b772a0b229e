using Cairn.Primitives.Codecs;

namespace Cairn.Drives.Index.Log;

/// <summary>The row in which an index records which log continues it.</summary>
/// <param name="Opening">The random ID with which the last writable opening stamps its log files.</param>
/// <param name="FirstFile">The rows of all files below this number are durable in RocksDB.</param>
/// <param name="NeedsFile">True if that file has been created, so that its absence is a loss.</param>
internal readonly record struct LogCheckpoint(Guid Opening, long FirstFile, bool NeedsFile)
{
    private const byte Layout = 1;
    private const int Size = 26 + RowSeal.Size;

    public static byte[] Key { get; } = "log"u8.ToArray();

    /// <summary>Whether a release that keeps no copies of heads has written the row. Its IDs are UUIDs of version 4.</summary>
    public bool IsOfOlderRelease => Opening.Version == 4;

    public static Guid NewOpening() => Guid.CreateVersion7();

    /// <exception cref="Os.DriveIoException">Corrupt, or written by a newer release.</exception>
    public static LogCheckpoint Decode(byte[] row)
    {
        ByteReader reader = RowFormat.Reader(RowSeal.Open(IndexFamily.System, Key, row));
        reader.ExpectVersion(Layout);
        return new LogCheckpoint(reader.Uuid(), (long)reader.BigEndian64(), reader.Byte() != 0);
    }

    public byte[] Encode()
    {
        byte[] row = new byte[Size];
        ByteWriter writer = new(row);
        writer.Byte(Layout);
        writer.Uuid(Opening);
        writer.BigEndian64((ulong)FirstFile);
        writer.Byte(NeedsFile ? (byte)1 : (byte)0);
        RowSeal.Write(IndexFamily.System, Key, row);
        return row;
    }
}

using System.Text;

namespace Cairn.Sql.ObjectQueries;

/// <summary>Follows the frame and block headers of a zstd file without decompressing it. See RFC 8878, section 3.1.</summary>
internal static class ZstdFrames
{
    private const uint FrameMagic = 0xFD2FB528, SkippableMagic = 0x184D2A50;
    private const int RunLengthBlock = 1;

    /// <summary>Whether the file ends exactly at the end of a frame.</summary>
    public static bool AreComplete(Stream file, CancellationToken cancellationToken)
    {
        using BinaryReader reader = new(file, Encoding.UTF8, leaveOpen: true);
        try
        {
            while (file.Position < file.Length)
            {
                cancellationToken.ThrowIfCancellationRequested();
                uint magic = reader.ReadUInt32();
                if (magic == FrameMagic)
                {
                    SkipFrame(reader, cancellationToken);
                }
                else if ((magic & ~0xFu) == SkippableMagic)
                {
                    file.Seek(reader.ReadUInt32(), SeekOrigin.Current);
                }
                else
                {
                    return false;
                }
            }

            return file.Position == file.Length;
        }
        catch (EndOfStreamException)
        {
            return false;
        }
    }

    private static void SkipFrame(BinaryReader reader, CancellationToken cancellationToken)
    {
        int descriptor = reader.ReadByte();
        int windowBytes = (descriptor & 0x20) == 0 ? 1 : 0, dictionaryBytes = (1 << (descriptor & 3)) >> 1;
        int sizeBytes = descriptor >> 6 == 0 ? 1 - windowBytes : 1 << (descriptor >> 6);
        int checksumBytes = descriptor & 4;
        reader.BaseStream.Position += windowBytes + dictionaryBytes + sizeBytes;
        for (bool isLast = false; !isLast;)
        {
            cancellationToken.ThrowIfCancellationRequested();
            int header = reader.ReadUInt16() | (reader.ReadByte() << 16);
            isLast = (header & 1) == 1;
            reader.BaseStream.Position += ((header >> 1) & 3) == RunLengthBlock ? 1 : header >> 3;
        }

        reader.BaseStream.Position += checksumBytes;
    }
}

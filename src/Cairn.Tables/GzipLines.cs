using System.Buffers.Binary;
using System.IO.Compression;

namespace Cairn.Tables;

/// <summary>How the store keeps log objects and results: a header on one line and a line for each row, compressed with gzip.</summary>
internal static class GzipLines
{
    private const int MaxTextBytes = 256 << 20;

    // Deflate cannot do better, so a damaged size reserves little memory.
    private const long MaxRatio = 1032;

    /// <param name="header">Without a line break.</param>
    /// <param name="lines">Each is one line or several. The last line break may be missing.</param>
    public static byte[] Pack(byte[] header, IEnumerable<ReadOnlyMemory<byte>> lines)
    {
        using MemoryStream content = new();
        using (BufferedStream gzip = new(new GZipStream(content, CompressionLevel.Fastest, leaveOpen: true), 16 << 10))
        {
            foreach (ReadOnlyMemory<byte> text in lines.Prepend(header))
            {
                gzip.Write(text.Span);
                gzip.Write(text.Span is [.., (byte)'\n'] ? [] : "\n"u8);
            }
        }

        return content.ToArray();
    }

    /// <param name="content">As the store has it.</param>
    /// <param name="what">Names it in the message.</param>
    /// <exception cref="TableException">Damaged.</exception>
    public static (ReadOnlyMemory<byte> Header, ReadOnlyMemory<byte> Lines) Unpack(byte[] content, string what)
    {
        // A gzip file ends with the size of what it holds.
        uint size = content.Length > sizeof(uint) ? BinaryPrimitives.ReadUInt32LittleEndian(content.AsSpan(^sizeof(uint))) : 0;
        byte[] text = size <= Math.Min(MaxTextBytes, content.Length * MaxRatio) ? new byte[size] : throw Damaged(what);
        try
        {
            using GZipStream gzip = new(new MemoryStream(content), CompressionMode.Decompress);
            gzip.ReadExactly(text);
            return gzip.ReadByte() < 0 && Array.IndexOf(text, (byte)'\n') is >= 0 and var end
                ? (text.AsMemory(0, end), text.AsMemory(end + 1))
                : throw Damaged(what);
        }
        catch (Exception failure) when (failure is InvalidDataException or EndOfStreamException)
        {
            throw Damaged(what, failure);
        }
    }

    public static IEnumerable<ReadOnlyMemory<byte>> Split(ReadOnlyMemory<byte> text)
    {
        for (int end; (end = text.Span.IndexOf((byte)'\n')) >= 0; text = text[(end + 1)..])
        {
            yield return text[..end];
        }
    }

    public static TableException Damaged(string what, Exception? cause = null) =>
        new(TableError.Damaged, $"{what} is damaged. Restore it from a copy.", cause);
}

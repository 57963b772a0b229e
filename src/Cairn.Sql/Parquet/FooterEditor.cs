using System.Buffers.Binary;

namespace Cairn.Sql.Parquet;

/// <summary>Writes a changed copy of a footer, starting at the current position of a file.</summary>
/// <param name="file">The caller writes the new parts to it.</param>
/// <param name="footer">The original footer with its trailer.</param>
internal sealed class FooterEditor(FileStream file, byte[] footer)
{
    private readonly long _start = file.Position;
    private int _copied;

    /// <summary>Copies the original up to a part, and skips that part. Call it for the parts in their order.</summary>
    public void Remove(int start, int end)
    {
        file.Write(footer.AsSpan(_copied..start));
        _copied = end;
    }

    /// <summary>Copies the rest, and ends the file.</summary>
    public void Finish()
    {
        file.Write(footer.AsSpan(_copied..^ParquetFooter.TrailerBytes));
        Span<byte> trailer = footer.AsSpan(^ParquetFooter.TrailerBytes..);
        BinaryPrimitives.WriteInt32LittleEndian(trailer, (int)(file.Position - _start));
        file.Write(trailer);
        file.SetLength(file.Position);
    }
}

using System.IO.Compression;

namespace Cairn.Sql.ObjectQueries;

/// <summary>A gzip file followed by one more member, which contains <see cref="Mark"/>.</summary>
/// <remarks>GZipStream does not report truncated input. Its output ends with the mark only if the file's last member is complete.</remarks>
internal sealed class MarkedGzip(Stream file) : MemoryStream(Member)
{
    private static readonly byte[] Member = Compress();

    public static ReadOnlySpan<byte> Mark => "\0the end of the file\0"u8;

    public override int Read(byte[] buffer, int offset, int count) =>
        file.Read(buffer, offset, count) is > 0 and var read ? read : base.Read(buffer, offset, count);

    private static byte[] Compress()
    {
        MemoryStream member = new();
        using (GZipStream gzip = new(member, CompressionLevel.Fastest))
        {
            gzip.Write(Mark);
        }

        return member.ToArray();
    }
}

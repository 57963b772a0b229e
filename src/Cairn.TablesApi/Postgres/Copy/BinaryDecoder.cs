using System.Buffers.Binary;

namespace Cairn.TablesApi.Postgres.Copy;

/// <summary>Decodes the binary format: a header, rows of fields with their lengths, and an optional trailer.</summary>
internal sealed class BinaryDecoder : CopyDecoder
{
    /// <summary>A reader must refuse the data if it does not know one of these flags.</summary>
    private const uint CriticalFlags = 0xFFFF0000;

    private static readonly byte[] HeaderBytes = [.. "PGCOPY\n"u8, 0xFF, .. "\r\n\0"u8, 0, 0, 0, 0, 0, 0, 0, 0];

    private bool _hasHeader;
    private bool _hasEnded;

    /// <summary>The signature, no flags, and an empty extension.</summary>
    public static ReadOnlySpan<byte> Header => HeaderBytes;

    public override int Read(Span<byte> input, bool isLast)
    {
        Line += HasRow ? 1 : 0;
        HasRow = false;
        if (input.IsEmpty && _hasHeader)
        {
            return 0;
        }

        if (_hasEnded)
        {
            throw CopyErrors.DataAfterEnd();
        }

        int sizeBytes = _hasHeader ? ReadRow(input) : ReadHeader(input);
        if (sizeBytes == 0 && isLast)
        {
            throw CopyErrors.BadFormat("The data ends in the middle of a row or of the header. Send all of it.");
        }

        return sizeBytes;
    }

    private int ReadHeader(ReadOnlySpan<byte> input)
    {
        if (input.Length < Header.Length)
        {
            return 0;
        }

        int flagsOffset = Header.Length - (2 * sizeof(int));
        int extensionBytes = BinaryPrimitives.ReadInt32BigEndian(input[(flagsOffset + sizeof(int))..]);
        if (!input.StartsWith(Header[..flagsOffset]) || extensionBytes < 0
            || (BinaryPrimitives.ReadUInt32BigEndian(input[flagsOffset..]) & CriticalFlags) != 0)
        {
            throw CopyErrors.BadFormat(
                "The data does not begin with the header of the binary format. Check the option FORMAT.");
        }

        _hasHeader = extensionBytes <= input.Length - Header.Length;
        return _hasHeader ? Header.Length + extensionBytes : 0;
    }

    private int ReadRow(ReadOnlySpan<byte> input)
    {
        if (!BinaryPrimitives.TryReadInt16BigEndian(input, out short count))
        {
            return 0;
        }

        Row.Clear();
        int next = sizeof(short);
        for (int index = 0; index < count; index++)
        {
            if (!BinaryPrimitives.TryReadInt32BigEndian(input[next..], out int length)
                || length > input.Length - next - sizeof(int))
            {
                return 0;
            }

            if (length < -1)
            {
                throw CopyErrors.BadFormat("A field has a negative size. Check the program that wrote the data.");
            }

            Row.Add(next + sizeof(int), Math.Max(0, length), length < 0 ? FieldKind.Null : FieldKind.Value);
            next += sizeof(int) + Math.Max(0, length);
        }

        _hasEnded = count == -1;
        HasRow = !_hasEnded;
        return next;
    }
}

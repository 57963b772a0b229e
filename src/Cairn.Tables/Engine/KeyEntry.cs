using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace Cairn.Tables.Engine;

/// <summary>The place of a row with some key.</summary>
/// <param name="Hash">The key.</param>
/// <param name="File">The index of its file, or of its log object, in some list.</param>
/// <param name="Position">The index of the row in that file.</param>
public readonly record struct KeyEntry(KeyHash Hash, int File, int Position)
{
    public const int SizeBytes = 20;

    private const int EntriesPerRead = 3_000;

    public static KeyEntry Read(ReadOnlySpan<byte> bytes) => new(
        new KeyHash(BinaryPrimitives.ReadUInt64BigEndian(bytes), BinaryPrimitives.ReadUInt32BigEndian(bytes[8..])),
        BinaryPrimitives.ReadInt32BigEndian(bytes[12..]),
        BinaryPrimitives.ReadInt32BigEndian(bytes[16..]));

    /// <summary>Reads a stream of entries, some at a time.</summary>
    public static async IAsyncEnumerable<KeyEntry[]> ReadAllAsync(
        Stream entries, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        byte[] buffer = new byte[EntriesPerRead * SizeBytes];
        while (await entries.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, cancellationToken) is > 0 and var length)
        {
            yield return [.. Enumerable.Range(0, length / SizeBytes).Select(index => Read(buffer.AsSpan(index * SizeBytes)))];
        }
    }

    public void Write(Span<byte> bytes)
    {
        BinaryPrimitives.WriteUInt64BigEndian(bytes, Hash.High);
        BinaryPrimitives.WriteUInt32BigEndian(bytes[8..], Hash.Low);
        BinaryPrimitives.WriteInt32BigEndian(bytes[12..], File);
        BinaryPrimitives.WriteInt32BigEndian(bytes[16..], Position);
    }
}

using System.Buffers;
using System.Buffers.Binary;
using System.IO.Compression;
using Cairn.Tables.Schemas;
using Cairn.Tables.Writing;

namespace Cairn.Tables.Log;

/// <summary>The rows of one group commit: a header and JSON lines, compressed with gzip. See docs/formats/tables.md.</summary>
public sealed class LogObject
{
    private const int MaxContentBytes = 256 << 20;

    // Deflate cannot do better, so a damaged size reserves little memory.
    private const long MaxGzipRatio = 1032;

    private readonly byte[] _content;
    private volatile Tuple<string, bool>? _misfits;

    private LogObject(string key, LogHeader header, byte[] content) => (Identity, Header, _content) = (key, header, content);

    /// <summary>No other rows ever have it.</summary>
    public string Identity { get; }

    /// <summary>Microseconds since 1970.</summary>
    public long Written => Header.Written;

    internal LogHeader Header { get; }

    internal byte[] Content => _content;

    /// <summary>Passes each row to the callback as a JSON object in the shape of the columns.</summary>
    public void ForEachRow(RowShape shape, Action<ReadOnlyMemory<byte>> take)
    {
        bool fits = shape.FitsAsItIs(Header.Kinds);
        ArrayBufferWriter<byte> shaped = new();
        foreach (ReadOnlyMemory<byte> line in ReadLines())
        {
            if (!fits)
            {
                shaped.ResetWrittenCount();
                shape.Write(line.Span, shaped);
            }

            take(fits ? line : shaped.WrittenMemory);
        }
    }

    internal static LogObject Encode(
        string key, IReadOnlyList<RowBatch> batches, long written, CompressionLevel level = CompressionLevel.Fastest)
    {
        Dictionary<string, ValueKinds> kinds = [];
        foreach ((string name, ValueKinds seen) in batches.SelectMany(batch => batch.Kinds))
        {
            kinds[name] = kinds.GetValueOrDefault(name) | seen;
        }

        LogHeader header = new(
            LogHeader.CurrentFormat, batches.Sum(batch => batch.Rows), batches.Sum(batch => batch.Lines.Length), written,
            batches.Min(batch => batch.Oldest), batches.Max(batch => batch.Newest), kinds);
        using MemoryStream content = new();
        using (BufferedStream gzip = new(new GZipStream(content, level, leaveOpen: true), 16 << 10))
        {
            gzip.Write(JsonText.Encode(header));
            gzip.WriteByte((byte)'\n');
            foreach (RowBatch batch in batches)
            {
                gzip.Write(batch.Lines.Span);
            }
        }

        return new LogObject(key, header, content.ToArray());
    }

    /// <exception cref="TableException">Damaged.</exception>
    internal static LogObject Decode(string key, byte[] content)
    {
        byte[] text = Inflate(key, content);
        int end = Math.Max(0, Array.IndexOf(text, (byte)'\n'));
        LogHeader header = JsonText.Decode<LogHeader>(text.AsSpan(0, end), $"The log object {key}");
        return header.Format != LogHeader.CurrentFormat
            ? throw new TableException(TableError.Damaged, $"A newer version of Cairn wrote {key}. Update this node.")
            : header.SizeBytes == text.Length - end - 1 ? new LogObject(key, header, content) : throw Damaged(key, null);
    }

    /// <summary>Whether a value would go to the column _rest. The answer for the last shape is remembered.</summary>
    internal bool HasMisfits(RowShape shape)
    {
        if (_misfits is not { } known || known.Item1 != shape.Signature)
        {
            ArrayBufferWriter<byte> unused = new();
            _misfits = known = Tuple.Create(shape.Signature, !shape.FitsAsItIs(Header.Kinds) && ReadLines().Any(line =>
            {
                unused.ResetWrittenCount();
                return shape.Write(line.Span, unused);
            }));
        }

        return known.Item2;
    }

    private static TableException Damaged(string key, Exception? cause) =>
        new(TableError.Damaged, $"The log object {key} is damaged. Put it back from a copy.", cause);

    private static byte[] Inflate(string key, byte[] content)
    {
        // A gzip file ends with the size of what it holds.
        uint size = content.Length > sizeof(uint) ? BinaryPrimitives.ReadUInt32LittleEndian(content.AsSpan(^sizeof(uint))) : 0;
        byte[] text = size <= Math.Min(MaxContentBytes, content.Length * MaxGzipRatio) ? new byte[size] : throw Damaged(key, null);
        try
        {
            using GZipStream gzip = new(new MemoryStream(content), CompressionMode.Decompress);
            gzip.ReadExactly(text);
            return gzip.ReadByte() < 0 ? text : throw Damaged(key, null);
        }
        catch (Exception failure) when (failure is InvalidDataException or EndOfStreamException)
        {
            throw Damaged(key, failure);
        }
    }

    private IEnumerable<ReadOnlyMemory<byte>> ReadLines()
    {
        ReadOnlyMemory<byte> rest = Inflate(Identity, _content).AsMemory()[^Header.SizeBytes..];
        for (int end; (end = rest.Span.IndexOf((byte)'\n')) >= 0; rest = rest[(end + 1)..])
        {
            yield return rest[..end];
        }
    }
}

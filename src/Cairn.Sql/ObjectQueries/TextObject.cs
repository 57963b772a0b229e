using System.IO.Compression;
using System.Text;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.ObjectQueries;

/// <summary>Runs a query of ours on a worker, and returns the text of its first column.</summary>
internal delegate Task<IReadOnlyList<string>> WorkerQuery(string sql, CancellationToken cancellationToken);

/// <summary>The complete local copy of a CSV or JSON object.</summary>
/// <remarks>DuckDB reads a truncated compressed file as a shorter one without an error, so the node checks for truncation.</remarks>
/// <param name="Address">Names the object in errors.</param>
/// <param name="Path">The local file.</param>
/// <param name="Compression">DuckDB's name for the compression, which is detected from the content.</param>
internal sealed record TextObject(string Address, string Path, string Compression)
{
    private const string Plain = "uncompressed", Gzip = "gzip", Zstd = "zstd";

    // A few thousand typical rows, which take about a tenth of a second to survey.
    private const int HeadBytes = 256 << 10;
    private const int HeadLines = 4_000;
    private const int TailBytes = 4 << 10;

    /// <summary>Its sample has the original line endings.</summary>
    public bool HasExactSample => Compression != Zstd;

    public static TextObject Open(string address, string path)
    {
        using FileStream file = OpenRead(path);
        return new(address, path, Read(file, 4) switch
        {
            [0x1F, 0x8B, ..] => Gzip,
            [0x28, 0xB5, 0x2F, 0xFD] or [>= 0x50 and <= 0x5F, 0x2A, 0x4D, 0x18] => Zstd,
            _ => Plain,
        });
    }

    /// <summary>Returns the first arguments of a reader for objects that have the same compression.</summary>
    public static string Arguments(IReadOnlyList<TextObject> objects) =>
        $"[{SqlText.List(objects.Select(item => SqlText.Text(item.Path)))}], compression = '{objects[0].Compression}', "
        + "hive_partitioning = false";

    public void CheckComplete(CancellationToken cancellationToken)
    {
        using FileStream file = OpenRead(Path);
        if (Compression == Gzip)
        {
            Inflate(file, cancellationToken);
        }
        else if (Compression == Zstd && !ZstdFrames.AreComplete(file, cancellationToken))
        {
            throw Damaged();
        }
    }

    /// <summary>Also checks that the object is complete.</summary>
    public async Task<CsvSample> SampleAsync(WorkerQuery ask, CancellationToken cancellationToken)
    {
        await using FileStream file = OpenRead(Path);
        if (Compression == Gzip)
        {
            return Inflate(file, cancellationToken);
        }

        if (Compression == Plain)
        {
            byte[] head = Read(file, HeadBytes);
            file.Position = Math.Max(0, file.Length - TailBytes);
            return new CsvSample(Address, head, Read(file, TailBytes), head.Length == file.Length);
        }

        // Only DuckDB can decompress zstd. It does not report the line endings, and the object's end is not sampled.
        CheckComplete(cancellationToken);
        string text = (await ask(
            $"SELECT left(string_agg(concat(line, chr(10)), ''), {HeadBytes}) FROM (FROM read_csv({Arguments([this])}, header = false, "
            + $"auto_detect = false, columns = {{line: 'VARCHAR'}}, delim = e'\\x01\\x02', quote = '', escape = '') LIMIT {HeadLines})",
            cancellationToken))[0];
        return new CsvSample(Address, Encoding.UTF8.GetBytes(text), [], text.Length < HeadBytes && text.AsSpan().Count('\n') < HeadLines);
    }

    private static FileStream OpenRead(string path) => new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);

    private static byte[] Read(Stream stream, int maxBytes)
    {
        byte[] buffer = GC.AllocateUninitializedArray<byte>(stream.CanSeek ? (int)Math.Min(maxBytes, stream.Length) : maxBytes);
        return buffer[..stream.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false)];
    }

    private TableException Damaged() => TableException.Invalid($"The {Compression} data of {Address} is truncated or damaged.");

    private CsvSample Inflate(Stream file, CancellationToken cancellationToken)
    {
        try
        {
            using GZipStream text = new(new MarkedGzip(file), CompressionMode.Decompress);
            byte[] head = Read(text, HeadBytes), tail = head[Math.Max(0, head.Length - TailBytes)..], buffer = new byte[64 << 10];
            long sizeBytes = head.Length - MarkedGzip.Mark.Length;
            for (int count; (count = text.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false)) > 0; sizeBytes += count)
            {
                cancellationToken.ThrowIfCancellationRequested();
                tail = count < TailBytes ? [.. tail, .. buffer[..count]] : buffer[(count - TailBytes)..count];
            }

            if (!tail.AsSpan().EndsWith(MarkedGzip.Mark))
            {
                throw Damaged();
            }

            bool isComplete = sizeBytes <= head.Length;
            return new CsvSample(Address, isComplete ? head[..(int)sizeBytes] : head, tail[..^MarkedGzip.Mark.Length], isComplete);
        }
        catch (InvalidDataException)
        {
            throw Damaged();
        }
    }
}

using Cairn.Primitives.Scheduling;
using Cairn.Sql.Parquet;
using Cairn.Tables;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Schemas;
using Cairn.Tables.Storage;
using Microsoft.Win32.SafeHandles;

namespace Cairn.Sql.Files;

/// <summary>The local copy of an object version. Of a Parquet file it has only the footer and the chunks that were asked for.</summary>
/// <remarks>
/// Invariant: the rest is holes. A view names only columns and rows that were fetched, so no reader meets one.
/// An object whose columns and rows are all requested is copied without reading a footer, so it can have any format.
/// Concurrency: fetches take turns. A statement whose bytes are there does not wait for them.
/// </remarks>
internal sealed class CachedObject(SourceObject source, string path) : CachedFile
{
    // A glob reads the footers of thousands of objects.
    private const long TailBytes = 64 << 10;

    // Any user can supply an object, and parsing a footer takes many times its size in memory, so one is parsed at a time.
    private const long MaxFooterBytes = 4 << 20;

    // The cache's limit on the number of files assumes footers of about this size.
    private const long KeptFooterBytes = 4 << 10;

    // Another store takes a request for each range, and all of a piece share one time limit.
    private const int PieceRanges = 32;

    private static readonly Lock Parsing = new();

    private readonly AsyncLock _fetching = new();
    private volatile ParquetFooter? _footer;
    private volatile RangeSet _fetched = RangeSet.Empty;
    private volatile bool _hasLocalFooter;

    public override string Path => path;

    public SourceObject Source => source;

    public override ParquetFooter Footer => _footer ??= ParseFooter();

    public override long LocalBytes => _fetched.SizeBytes;

    private bool IsFooterKnown => _hasLocalFooter || _footer is not null;

    /// <summary>Frees the memory of an object's large footer. Call this only while no statement uses the file.</summary>
    public void TrimMemory()
    {
        if (_footer?.SizeBytes > KeptFooterBytes)
        {
            (_hasLocalFooter, _footer) = (true, null);
        }
    }

    /// <summary>Whether a fetch has nothing to do. A cleaner of temporary files may have removed the file.</summary>
    /// <remarks>A fetch forgets the ranges before it makes the file anew, so the file is looked at first.</remarks>
    public bool Has(IReadOnlyList<Column>? columns, RowSpan? span) =>
        File.Exists(path) && (IsFooterKnown || IsWholeObject(columns, span)) && !GetMissing(columns, span).Any();

    /// <summary>What a fetch would have to copy, once the footer is known.</summary>
    public IEnumerable<ByteRange> GetMissing(IReadOnlyList<Column>? columns, RowSpan? span) =>
        LocalBytes == source.SizeBytes ? [] : GetRanges(columns, span).Select(_fetched.FindMissing).OfType<ByteRange>();

    /// <param name="columns">Null: all.</param>
    /// <param name="span">Null: all rows.</param>
    /// <param name="cancellationToken">A piece that was fetched in part is fetched again.</param>
    public async Task FetchAsync(IReadOnlyList<Column>? columns, RowSpan? span, CancellationToken cancellationToken)
    {
        using AsyncLock.Holder turn = await _fetching.AcquireAsync(cancellationToken);
        bool isAbsent = !File.Exists(path);
        if (isAbsent)
        {
            (_hasLocalFooter, _fetched) = (false, RangeSet.Empty);
            File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite).Dispose();
        }

        if ((isAbsent || !IsFooterKnown) && !IsWholeObject(columns, span))
        {
            await FetchFooterAsync(cancellationToken);
        }

        // Pieces are recorded one by one, so a statement that runs out of time leaves the next one less to fetch.
        List<ByteRange> piece = [];
        long pieceBytes = 0;
        foreach (ByteRange range in RangeSet.Join(GetMissing(columns, span), GapBytes, PieceBytes))
        {
            piece.Add(range);
            pieceBytes += range.Length;
            if (pieceBytes >= PieceBytes || piece.Count == PieceRanges)
            {
                await CopyAsync(piece, cancellationToken);
                (piece, pieceBytes) = ([], 0);
            }
        }

        await (piece.Count > 0 ? CopyAsync(piece, cancellationToken) : Task.CompletedTask);
    }

    private static bool IsWholeObject(IReadOnlyList<Column>? columns, RowSpan? span) => columns is null && span is null;

    private IEnumerable<ByteRange> GetRanges(IReadOnlyList<Column>? columns, RowSpan? span) => IsWholeObject(columns, span)
        ? [new(0, source.SizeBytes)]
        : (columns?.Select(Footer.Find).OfType<ParquetColumn>() ?? Footer.Columns).SelectMany(column => column.GetRanges(span))
            .Append(new(source.SizeBytes - Footer.SizeBytes, Footer.SizeBytes));

    private async Task FetchFooterAsync(CancellationToken cancellationToken)
    {
        long start = Math.Max(0, source.SizeBytes - TailBytes);
        await CopyAsync([new(start, source.SizeBytes - start)], cancellationToken);
        if (source.SizeBytes - ReadLocal(ParquetFooter.ReadLength) is var first && first < start)
        {
            if (source.SizeBytes - first > MaxFooterBytes)
            {
                throw TableException.Invalid($"The footer of {source.Address} exceeds {MaxFooterBytes >> 20} MiB. "
                    + "Write the file with larger row groups, or load it with cairn sql import.");
            }

            await CopyAsync([new(first, start - first)], cancellationToken);
        }

        _footer = ParseFooter();
    }

    private ParquetFooter ParseFooter()
    {
        lock (Parsing)
        {
            return ReadLocal(ParquetFooter.Read);
        }
    }

    private T ReadLocal<T>(Func<SafeFileHandle, long, T> read)
    {
        try
        {
            using SafeFileHandle local = File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            return read(local, source.SizeBytes);
        }
        catch (InvalidDataException failure)
        {
            throw TableException.Invalid($"{source.Address} cannot be read as Parquet. {failure.Message}");
        }
    }

    private async Task CopyAsync(List<ByteRange> ranges, CancellationToken cancellationToken)
    {
        await using FileStream local = new(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite, 0);
        bool isCopied = await source.CopyRangesAsync(ranges, local, cancellationToken);
        _fetched = isCopied ? _fetched.With(ranges) : throw new FileGoneException(source.Identity);
    }
}

using Cairn.Sql.Parquet;
using Cairn.Tables.Storage;

namespace Cairn.Sql.Files;

/// <summary>Chooses what to fetch when a statement reads bytes that the cache lacks.</summary>
/// <remarks>
/// Rule: a miss fetches the rest of its column chunk. If it follows an unbroken run of fetched chunks of its column, it also fetches as
/// many further ones, even from the next files. So a scan needs few round trips, and a search for scattered rows wastes little.
/// Concurrency: any caller.
/// </remarks>
internal sealed class ReadAhead
{
    private const long MinBytes = 32 << 10;
    private const long MaxBytes = 8 << 20;
    private const int MaxChunks = 32;

    /// <summary>DuckDB reads a fixed number of bytes for the header of a page, even at the end of a chunk.</summary>
    private const long HeaderBytes = 512;

    private readonly Lock _gate = new();
    private readonly List<(TableFile File, int Group)> _groups = [];
    private readonly Dictionary<TableFile, int> _firstGroups = [];
    private readonly HashSet<(string Column, int Position)> _fetched = [];

    /// <param name="files">The data files of the statement, in the order in which it reads them.</param>
    public ReadAhead(IEnumerable<TableFile> files)
    {
        foreach (TableFile file in files.Where(file => _firstGroups.TryAdd(file, _groups.Count)))
        {
            _groups.AddRange(file.Footer.Groups.Select((_, group) => (file, group)));
        }
    }

    /// <summary>Returns the ranges to fetch from each file. They include the missed range.</summary>
    public ILookup<TableFile, ByteRange> Plan(TableFile file, ByteRange missed)
    {
        List<(TableFile File, ByteRange Range)> wanted = [(file, Widen(file, missed))];
        if (_firstGroups.TryGetValue(file, out int first) && FindChunk(file.Footer, missed.Offset) is var (column, chunk))
        {
            wanted.Add((file, Widen(file, missed with { Length = Math.Min(chunk.Pages!.End - missed.Offset, MaxBytes) })));
            int position = first + file.Footer.Groups.TakeWhile(group => group != chunk.Rows).Count();
            long bytes = wanted[^1].Range.Length;
            lock (_gate)
            {
                string name = column.Field.Name;
                int run = Enumerable.Range(1, MaxChunks).TakeWhile(back => _fetched.Contains((name, position - back))).Count();
                _fetched.Add((name, position));
                for (int next = position + 1; next <= position + run && next < _groups.Count && bytes < MaxBytes; next++)
                {
                    ByteRange[] ranges = _fetched.Contains((name, next)) ? [] : ListRanges(next, column);
                    if ((bytes += ranges.Sum(range => range.Length)) <= MaxBytes)
                    {
                        _fetched.Add((name, next));
                        wanted.AddRange(ranges.Select(range => (_groups[next].File, range)));
                    }
                }
            }
        }

        return wanted.ToLookup(pair => pair.File, pair => pair.Range);
    }

    private static ByteRange Widen(TableFile file, ByteRange range) =>
        range with { Length = Math.Min(Math.Max(range.Length + HeaderBytes, MinBytes), file.SizeBytes - range.Offset) };

    private static (ParquetColumn Column, ParquetChunk Chunk)? FindChunk(ParquetFooter footer, long offset)
    {
        foreach (ParquetColumn column in footer.Columns)
        {
            if (column.Chunks.FirstOrDefault(chunk => chunk.Pages is { } pages && pages.Offset <= offset && offset < pages.End)
                is { } found)
            {
                return (column, found);
            }
        }

        return null;
    }

    private ByteRange[] ListRanges(int position, ParquetColumn column)
    {
        (TableFile file, int group) = _groups[position];
        ParquetColumn? same = file.Footer.Columns.FirstOrDefault(other => other.Field.Name == column.Field.Name);
        return
        [
            .. from chunk in same?.Chunks ?? []
               where chunk.Rows == file.Footer.Groups[@group] && chunk.Pages is not null
               select Widen(file, chunk.Pages!),
        ];
    }
}

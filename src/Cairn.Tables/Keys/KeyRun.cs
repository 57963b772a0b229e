using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using Cairn.Tables.Engine;
using Cairn.Tables.Storage;

namespace Cairn.Tables.Keys;

/// <summary>One stored piece of a table's key index. It lists the key of every row of some data files, including deleted rows.</summary>
/// <remarks>Failure: InvalidDataException if it is damaged, and FileGoneException if it has been deleted.</remarks>
internal sealed class KeyRun
{
    /// <summary>A filter is small and is read all over, so it is fetched in larger blocks than the entries.</summary>
    private const long FilterBlockBytes = 256 << 10;

    private const long EntryBlockBytes = 32 << 10;
    private const int MaxHeaderBytes = 16 << 20;
    private const int PagesAtOnce = 512;

    private readonly ListedObject _stored;
    private readonly ISqlEngine _engine;
    private readonly uint _seed;
    private int _headerPages;

    private KeyRun(ListedObject stored, ISqlEngine engine) => (_stored, _engine, _seed) = (stored, engine, RunPage.SeedOf(stored.Key));

    public string Key => _stored.Key;

    public long SizeBytes => _stored.SizeBytes;

    public RunHeader Header { get; private set; } = null!;

    private long FirstBucket => _headerPages + (long)Header.FilterPages;

    /// <returns>Null if a later release has written it.</returns>
    public static async Task<KeyRun?> OpenAsync(ListedObject stored, ISqlEngine engine, CancellationToken cancellationToken)
    {
        KeyRun run = new(stored, engine);
        int length = BinaryPrimitives.ReadInt32BigEndian(await run.ReadAsync([0], EntryBlockBytes, cancellationToken));
        run._headerPages = length is > 0 and <= MaxHeaderBytes
            ? ((sizeof(int) + length - 1) / RunPage.ContentBytes) + 1
            : throw new InvalidDataException("Its header has an invalid length.");
        byte[] pages =
            await run.ReadAsync([.. Enumerable.Range(0, run._headerPages).Select(page => (long)page)], EntryBlockBytes, cancellationToken);
        byte[] json = [.. pages.Chunk(RunPage.SizeBytes).SelectMany(page => page[..RunPage.ContentBytes]).Skip(sizeof(int)).Take(length)];
        try
        {
            run.Header = JsonText.Decode<RunHeader>(json, "Its header");
        }
        catch (TableException failure)
        {
            throw new InvalidDataException(failure.Message, failure);
        }

        return run.Header.Format != RunHeader.CurrentFormat ? null
            : run.Header is { FilterPages: > 0, Buckets: > 0, Files: not null } ? run
            : throw new InvalidDataException("Its header is incomplete.");
    }

    /// <summary>Returns the entries of these keys, which must be distinct. It is fastest if they are sorted.</summary>
    public async Task<List<KeyEntry>> FindAsync(IEnumerable<KeyHash> hashes, CancellationToken cancellationToken)
    {
        List<KeyEntry> found = [];
        List<(KeyHash Hash, long Page)> open = [];
        await VisitAsync(
            hashes.Select(hash => (hash, _headerPages + (long)RunPage.Choose(hash, Header.FilterPages))),
            FilterBlockBytes,
            (hash, _, page) =>
            {
                if (RunPage.MayBeInFilter(page.Span, hash))
                {
                    open.Add((hash, FirstBucket + RunPage.Choose(hash, Header.Buckets)));
                }
            },
            cancellationToken);
        while (open.Count > 0)
        {
            (List<(KeyHash, long)> searched, open) = (open, []);
            await VisitAsync(searched, EntryBlockBytes, Search, cancellationToken);
        }

        return found;

        void Search(KeyHash hash, long number, ReadOnlyMemory<byte> page)
        {
            int index = 0, count = RunPage.CountEntries(page.Span);
            for (; index < count && RunPage.GetEntry(page.Span, index) is var entry && entry.Hash <= hash; index++)
            {
                if (entry.Hash == hash)
                {
                    found.Add(Checked(entry));
                }
            }

            // What does not fit into its page overflows into the next.
            if (index == RunPage.MaxEntries)
            {
                open.Add((hash, number + 1));
            }
        }
    }

    /// <summary>Reads all entries in their order. It bypasses the cache, because a merge reads them only once.</summary>
    public async IAsyncEnumerable<KeyEntry[]> ReadAllAsync(ITableStore store, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        const int PagesPerRead = 128;
        for (long first = FirstBucket, end = SizeBytes / RunPage.SizeBytes; first < end; first += PagesPerRead)
        {
            byte[] pages = new byte[Math.Min(PagesPerRead, end - first) * RunPage.SizeBytes];
            if (!await store.CopyToAsync(Key, first * RunPage.SizeBytes, pages.Length, new MemoryStream(pages), cancellationToken))
            {
                throw new FileGoneException(Key);
            }

            List<KeyEntry> entries = [];
            foreach ((int index, byte[] page) in pages.Chunk(RunPage.SizeBytes).Index())
            {
                RunPage.Check(page, _seed, first + index);
                entries.AddRange(Enumerable.Range(0, RunPage.CountEntries(page)).Select(place => Checked(RunPage.GetEntry(page, place))));
            }

            yield return [.. entries];
        }
    }

    private KeyEntry Checked(KeyEntry entry) => entry.File >= 0 && entry.File < Header.Files.Count && entry.Position >= 0
        ? entry
        : throw new InvalidDataException("An entry names no row.");

    private async Task VisitAsync(
        IEnumerable<(KeyHash Hash, long Page)> wanted,
        long blockBytes,
        Action<KeyHash, long, ReadOnlyMemory<byte>> visit,
        CancellationToken cancellationToken)
    {
        foreach (IGrouping<long, KeyHash>[] groups in wanted.GroupBy(one => one.Page, one => one.Hash).Chunk(PagesAtOnce))
        {
            byte[] pages = await ReadAsync([.. groups.Select(group => group.Key)], blockBytes, cancellationToken);
            foreach ((int index, IGrouping<long, KeyHash> group) in groups.Index())
            {
                foreach (KeyHash hash in group)
                {
                    visit(hash, group.Key, pages.AsMemory(index * RunPage.SizeBytes, RunPage.SizeBytes));
                }
            }
        }
    }

    private async Task<byte[]> ReadAsync(long[] numbers, long blockBytes, CancellationToken cancellationToken)
    {
        ByteRange[] ranges = Array.ConvertAll(numbers, number => new ByteRange(number * RunPage.SizeBytes, RunPage.SizeBytes));
        byte[] pages = ranges.All(range => range.End <= SizeBytes)
            ? await _engine.ReadCachedAsync(_stored, ranges, blockBytes, cancellationToken)
            : throw new InvalidDataException("It is too short.");
        foreach ((int index, long number) in numbers.Index())
        {
            RunPage.Check(pages.AsSpan(index * RunPage.SizeBytes, RunPage.SizeBytes), _seed, number);
        }

        return pages;
    }
}

using System.Buffers.Binary;
using Cairn.Primitives;
using Cairn.Tables.Engine;

namespace Cairn.Tables.Keys;

/// <summary>Writes a run from entries that come in the order of their hashes. It keeps only a few pages in memory.</summary>
internal sealed class RunWriter
{
    private const int FilterBitsPerKey = 16;

    /// <summary>The pages of entries are filled this far on average, so that few of them overflow.</summary>
    private const int EntriesPerBucket = RunPage.MaxEntries * 9 / 10;

    private readonly RunHeader _header;
    private readonly long _expected;
    private readonly Section _filter;
    private readonly Section _entries;
    private KeyHash _last;
    private long _count;

    /// <param name="output">An empty stream that can seek.</param>
    /// <param name="key">The key under which the run will be stored.</param>
    /// <param name="scheme">How its keys are hashed.</param>
    /// <param name="files">The identities of the files that it covers.</param>
    /// <param name="rows">The number of rows in these files.</param>
    public RunWriter(Stream output, string key, string scheme, IReadOnlyList<string> files, long rows)
    {
        int filterPages = (int)(rows * FilterBitsPerKey / (8 * RunPage.ContentBytes)) + 1;
        (_header, _expected) = (new(RunHeader.CurrentFormat, scheme, files, filterPages, (int)(rows / EntriesPerBucket) + 1), rows);
        uint seed = RunPage.SeedOf(key);
        byte[] json = JsonText.Encode(_header), length = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(length, json.Length);
        Section start = new(output, seed, first: 0);
        foreach ((int index, byte[] part) in length.Concat(json).Chunk(RunPage.ContentBytes).Index())
        {
            start.MoveTo(index);
            part.CopyTo(start.Page);
        }

        start.Finish(start.Index + 1);
        _filter = new Section(output, seed, start.Index);
        _entries = new Section(output, seed, start.Index + filterPages);
    }

    public void Add(KeyEntry entry)
    {
        Check.Invariant(entry.Hash >= _last && entry.File < _header.Files.Count, "The entries are sorted, and belong to the files.");
        (_last, _count) = (entry.Hash, _count + 1);
        _filter.MoveTo(RunPage.Choose(entry.Hash, _header.FilterPages));
        RunPage.AddToFilter(_filter.Page, entry.Hash);
        _entries.MoveTo(RunPage.Choose(entry.Hash, _header.Buckets));
        RunPage.AddEntry(_entries.Page, entry);
        if (RunPage.CountEntries(_entries.Page) == RunPage.MaxEntries)
        {
            _entries.MoveTo(_entries.Index + 1);
        }
    }

    /// <exception cref="InvalidDataException">A row is missing, so the run would give wrong answers.</exception>
    public void Finish()
    {
        if (_count != _expected)
        {
            throw new InvalidDataException($"Its files have {_count} keys for {_expected} rows.");
        }

        _filter.Finish(_header.FilterPages);
        _entries.Finish(Math.Max(_header.Buckets, _entries.Index + 1));
    }

    /// <summary>Consecutive pages, which are filled one after another.</summary>
    private sealed class Section(Stream output, uint seed, long first)
    {
        private const int BufferedPages = 16;

        private readonly byte[] _buffer = new byte[BufferedPages * RunPage.SizeBytes];
        private int _written;

        public int Index { get; private set; }

        public Span<byte> Page => _buffer.AsSpan((Index - _written) * RunPage.SizeBytes, RunPage.SizeBytes);

        /// <summary>Completes the pages before this one. It never goes back.</summary>
        public void MoveTo(int index)
        {
            while (Index < index)
            {
                RunPage.Seal(Page, seed, first + Index);
                if (++Index - _written == BufferedPages)
                {
                    Flush();
                }
            }
        }

        public void Finish(int pages)
        {
            MoveTo(pages);
            Flush();
        }

        private void Flush()
        {
            output.Position = (first + _written) * RunPage.SizeBytes;
            output.Write(_buffer, 0, (Index - _written) * RunPage.SizeBytes);
            Array.Clear(_buffer);
            _written = Index;
        }
    }
}

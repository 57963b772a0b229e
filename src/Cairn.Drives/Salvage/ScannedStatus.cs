using Cairn.Drives.Index;

namespace Cairn.Drives.Salvage;

/// <summary>Presents the readable rows of a scan as an index, for the code that loads a drive's status from System.</summary>
internal sealed class ScannedStatus(IndexScan scan) : IDriveIndex
{
    public ValueTask<byte[]?> GetAsync(IndexFamily family, ReadOnlyMemory<byte> key) => new(scan.Find(family, key.Span).Value);

    public ValueTask WriteAsync(IndexBatch batch) => throw new NotSupportedException("A scan cannot change its index.");

    public IIndexCursor OpenCursor(IndexFamily family, ReadOnlySpan<byte> lower, ReadOnlySpan<byte> upper) =>
        new Cursor([.. scan.Read(family, lower.ToArray(), upper.ToArray())]);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private sealed class Cursor(ScannedRow[] rows) : IIndexCursor
    {
        private int _position = -1;

        public ReadOnlySpan<byte> Key => rows[_position].Key;

        public ReadOnlySpan<byte> Value => rows[_position].Value;

        public bool MoveNext() => ++_position < rows.Length;

        public bool Seek(ReadOnlySpan<byte> key)
        {
            _position = KeyOrder.FindFirst(rows, static row => row.Key, key);
            return _position < rows.Length;
        }

        public void Dispose()
        {
        }
    }
}

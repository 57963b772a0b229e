using System.Buffers.Binary;

namespace Cairn.Sql.Bulk;

/// <summary>The cells of one column of a row group, in Parquet's plain encoding of byte arrays.</summary>
internal sealed class BulkColumn
{
    private byte[] _values = [];
    private byte[] _isPresent = [];
    private int _sizeBytes;
    private int _count;

    public ReadOnlyMemory<byte> Values => _values.AsMemory(0, _sizeBytes);

    /// <summary>One bit for each cell, which is 0 for NULL.</summary>
    public ReadOnlySpan<byte> Levels => _isPresent.AsSpan(0, (_count + 7) / 8);

    public void Add(ReadOnlySpan<byte> text)
    {
        AddNull();
        _isPresent[(_count - 1) >> 3] |= (byte)(1 << ((_count - 1) & 7));
        int end = _sizeBytes + sizeof(int) + text.Length;
        if (end > _values.Length)
        {
            Array.Resize(ref _values, Math.Max(end, 2 * _values.Length));
        }

        BinaryPrimitives.WriteInt32LittleEndian(_values.AsSpan(_sizeBytes), text.Length);
        text.CopyTo(_values.AsSpan(_sizeBytes + sizeof(int)));
        _sizeBytes = end;
    }

    public void AddNull()
    {
        if (_count >> 3 == _isPresent.Length)
        {
            Array.Resize(ref _isPresent, (2 * _isPresent.Length) + 1);
        }

        _count++;
    }

    public void Clear()
    {
        // Otherwise each column would keep the buffer of its largest row group.
        if (_values.Length > 2 * _sizeBytes)
        {
            _values = [];
        }

        Array.Clear(_isPresent);
        _sizeBytes = 0;
        _count = 0;
    }
}

using Cairn.Tables;

namespace Cairn.TablesApi.Postgres.Copy;

/// <summary>The places of one row's fields in the input from which it was decoded.</summary>
internal sealed class CopyRow
{
    private readonly (int Start, int Length, FieldKind Kind)[] _fields = new (int, int, FieldKind)[TableLimits.Columns];

    public int Count { get; private set; }

    public void Clear() => Count = 0;

    public void Add(int start, int length, FieldKind kind = FieldKind.Value)
    {
        if (Count == _fields.Length)
        {
            throw CopyErrors.BadFormat(
                $"The row has more than {_fields.Length} fields. Check the format and the delimiter.");
        }

        _fields[Count++] = (start, length, kind);
    }

    public FieldKind KindOf(int index) => _fields[index].Kind;

    public Span<byte> Get(int index, Span<byte> input) => input.Slice(_fields[index].Start, _fields[index].Length);
}

using Cairn.Tables.Catalog;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Rows;

/// <summary>Follows the keys of a batch's rows. Most rows have the keys of the row before, in the same order.</summary>
internal sealed class PayloadKeys(TableOutline table, KeyNames names)
{
    private readonly List<byte[]> _raw = [];
    private readonly List<string> _decoded = [];
    private readonly List<PayloadKey> _current = [];
    private Dictionary<string, PayloadKey>? _known;
    private OrderedDictionary<string, string>? _declared;

    // The keys mean their columns only together, so a row with just the first of them needs its own look.
    private bool _isExport;

    /// <summary>The types that the rows prescribe for columns which the table does not have.</summary>
    public IEnumerable<ColumnDeclaration> Declared => _declared?.Select(pair => new ColumnDeclaration(pair.Key, pair.Value)) ?? [];

    /// <summary>A key of the row that was read last.</summary>
    public PayloadKey this[int place] => _current[place];

    /// <returns>The bytes that the keys take in a line.</returns>
    public int Read(RowInput row, JsonMembers members)
    {
        if (members.IsCut || members.Items.Length > TableLimits.Columns)
        {
            throw TableException.Invalid(
                $"A row can have at most {TableLimits.Columns} keys. Group rarely used fields into one nested JSON object.");
        }

        ReadOnlySpan<byte> payload = row.Payload.Span;
        ReadOnlySpan<JsonMember> items = members.Items;
        int same = 0;
        while (same < items.Length && same < _current.Count && items[same].KeyIn(payload).SequenceEqual(_raw[same]))
        {
            same++;
        }

        if (same < items.Length || (_isExport && same < _current.Count))
        {
            Replace(same, row, items);
        }

        int sizeBytes = 0;
        for (int place = 0; place < items.Length; place++)
        {
            sizeBytes += _current[place].Start.Length;
        }

        return sizeBytes;
    }

    /// <summary>Takes back what a refused row has added to the names.</summary>
    public void Undo(int additions)
    {
        if (names.Additions > additions)
        {
            names.KeepOnly(additions);
            Clear();
        }
    }

    private void Replace(int from, RowInput row, ReadOnlySpan<JsonMember> items)
    {
        Clear();
        _raw.RemoveRange(from, _raw.Count - from);
        _decoded.RemoveRange(from, _decoded.Count - from);
        foreach (ref readonly JsonMember member in items[from..])
        {
            _decoded.Add(member.DecodeKey(row.Payload.Span));
            _raw.Add(member.KeyIn(row.Payload.Span).ToArray());
        }

        _isExport = !row.HasColumnNames && names.AreColumns(_decoded);
        foreach (string name in row.HasColumnNames ? names.ResolveColumns(_decoded) : names.Resolve(_decoded))
        {
            PayloadKey key = _known?.GetValueOrDefault(name) ?? new PayloadKey(name, table.Shape.Find(name));
            if (key.Column is null && row.Types?.GetValueOrDefault(_decoded[_current.Count]) is { } type)
            {
                (_declared ??= []).TryAdd(name, type);
            }

            _current.Add(key);
        }
    }

    private void Clear()
    {
        foreach (PayloadKey key in _current)
        {
            (_known ??= [])[key.Name] = key;
        }

        _current.Clear();
    }
}

using Cairn.Drives.Registers;

namespace Cairn.Objects.Engine.Commit.Listing;

/// <summary>Holds one drive's rows for one request, a page at a time, and tracks what to request next.</summary>
/// <remarks>
/// Invariants: the drive holds no register between two consecutive rows, or between the last row and the start of the
/// next request. The exception is a common prefix: the drive skips the rest of it after the register that proves it is
/// not empty.
/// </remarks>
internal sealed class RowRun(ListRequest request)
{
    private ListRequest _rest = request;
    private IReadOnlyList<ListRow> _rows = [];
    private int _next;
    private bool _isLast;

    public ListRow? Current => _next < _rows.Count ? _rows[_next] : null;

    /// <summary>All fetched rows are consumed, and the drive must be asked for more.</summary>
    public bool IsStarved => _next == _rows.Count && !_isLast;

    public bool IsEnd => _next == _rows.Count && _isLast;

    /// <summary>Returns the request for the rows that follow those already received.</summary>
    public ListRequest Rest(int limit) => _rest with { Limit = limit };

    /// <summary>Stores a page. Returns false if the page makes no progress: it is empty but not the last.</summary>
    public bool TryTake(ListReply reply)
    {
        if (reply.Rows.Count == 0 && !reply.IsEnd)
        {
            return false;
        }

        _rows = reply.Rows;
        _next = 0;
        _isLast = reply.IsEnd;
        if (!_isLast)
        {
            ListRow last = _rows[^1];
            _rest = last.IsCut
                ? _rest with { From = last.Name, OlderThan = last.Entries[^1].Birth }
                : _rest with { From = RegisterNames.After(last.Name.Span), OlderThan = null };
        }

        return true;
    }

    public void Advance() => _next++;

    /// <summary>Skips all rows before a name. Null skips all rows.</summary>
    public void SkipTo(byte[]? name)
    {
        if (name is null)
        {
            _next = _rows.Count;
            _isLast = true;
            return;
        }

        while (_next < _rows.Count && _rows[_next].Name.Span.SequenceCompareTo(name) < 0)
        {
            _next++;
        }

        if (!_isLast && _rest.From.Span.SequenceCompareTo(name) < 0)
        {
            _rest = _rest with { From = name, OlderThan = null };
        }
    }
}

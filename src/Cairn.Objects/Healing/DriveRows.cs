using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Quorum;

namespace Cairn.Objects.Healing;

/// <summary>A position in one drive's listing of one space of one bucket.</summary>
/// <param name="drive">The drive.</param>
/// <param name="first">The request for the first page.</param>
/// <param name="list">Lists a page. A null result ends the listing.</param>
internal sealed class DriveRows(
    DriveHandle drive, ListRequest first, Func<DriveHandle, ListRequest, ValueTask<ListReply?>> list)
{
    private ListRequest? _next = first;
    private IReadOnlyList<ListRow> _rows = [];
    private int _index;

    public DriveHandle Drive => drive;

    /// <summary>Null at the end. A register with many versions may have several rows, one after the other.</summary>
    public ListRow? Current => _index < _rows.Count ? _rows[_index] : null;

    /// <summary>Goes to the first row, or to the next one.</summary>
    public async ValueTask MoveAsync()
    {
        if (++_index < _rows.Count || _next is null)
        {
            return;
        }

        ListReply? reply = await list(drive, _next);
        _rows = reply?.Rows ?? [];
        _index = 0;
        _next = reply is { IsEnd: false, Rows: [.., var last] } ? RegisterWalk.After(_next, last) : null;
    }
}

using Cairn.Drives.Registers;

namespace Cairn.Objects.Engine.Commit.Listing;

/// <summary>Moves forward through the current values of registers, for a caller that may skip many of them.</summary>
/// <remarks>
/// Purpose: a listing for each step is too slow where the steps are short, and a full page for each step is wasted
/// where they are long. The size of a page therefore follows the number of steps that the previous page served.
/// Invariants: a row comes from a listing that began after the cursor was created, but it may be outdated by now.
/// Concurrency: one caller.
/// </remarks>
/// <param name="registers">Lists the registers.</param>
/// <param name="request">Has neither a delimiter nor AllVersions. Its limit is the size of the first page.</param>
internal sealed class RegisterCursor(RegisterQuorum registers, ListRequest request)
{
    /// <summary>Reading this many rows costs about as much as one more listing.</summary>
    public const int RowsPerStep = 16;

    private IReadOnlyList<RegisterRow> _rows = [];
    private int _position;
    private int _steps;
    private bool _isEnd;

    /// <summary>Finds the first register at or after a name. The name must not precede that of the last call.</summary>
    /// <returns>The register, or null at the end; or ReadQuorumLost.</returns>
    public async ValueTask<ObjectResult<RegisterRow?>> FindAsync(
        ReadOnlyMemory<byte> from, CancellationToken cancellationToken)
    {
        while (_position < _rows.Count && _rows[_position].Name.Span.SequenceCompareTo(from.Span) < 0)
        {
            _position++;
        }

        if (_position == _rows.Count && !_isEnd)
        {
            int limit = _steps == 0 ? request.Limit : Math.Min(_steps * RowsPerStep, ListLimits.WalkEntries);
            ObjectResult<RegisterPage> page = await registers.ListAsync(
                request with { From = from, Limit = limit }, cancellationToken);
            if (!page.IsOk)
            {
                return page.Error;
            }

            _rows = page.Value.Rows;
            _isEnd = page.Value.IsEnd;
            _position = 0;
            _steps = 0;
        }

        _steps++;
        return new ObjectResult<RegisterRow?>(ObjectError.None, _position < _rows.Count ? _rows[_position] : null);
    }
}

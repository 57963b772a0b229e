using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Quorum;
using Cairn.Primitives.Ids;

namespace Cairn.Objects.Engine.Commit.Listing;

/// <summary>The rows that one drive contributes to a listing.</summary>
/// <remarks>
/// A drive sends one register as evidence that a common prefix is not empty. If that register turns out to have no live
/// version, an inner run asks the drive for all later registers within the prefix. The rows after the prefix, which the
/// drive has already sent, wait until the inner run ends.
/// Concurrency: one listing.
/// </remarks>
internal sealed class DriveStream(DriveHandle drive, ListRequest request, long epoch)
{
    // The first page is usually enough. A refill means that many rows yield no result, so refills grow.
    private const int FirstRefill = 16;
    private const int MostRefill = 1_000;

    private readonly RowRun _outer = new(request);
    private RowRun? _inner;
    private int _refill = FirstRefill;
    private bool _isBegun;

    public DriveHandle Drive => drive;

    /// <summary>The call that is in flight, or whose response has not been consumed yet.</summary>
    public Task<DriveResult<ListReply>>? Call { get; private set; }

    /// <summary>The drive did not respond in time, so the listing no longer relies on it.</summary>
    public bool IsLate { get; set; }

    public ListRow? Current => Run.Current;

    /// <summary>The RegisterView.Floor that applies to registers for which the drive has sent no row so far.</summary>
    public Ballot Floor { get; private set; }

    public bool IsStarved => Run.IsStarved;

    public bool IsEnd => Run.IsEnd;

    private RowRun Run => _inner ?? _outer;

    /// <param name="wanted">The number of entries that the listing still needs.</param>
    public void Ask(int wanted)
    {
        int limit = wanted;
        if (_isBegun)
        {
            limit = Math.Max(limit, _refill);
            _refill = Math.Min(_refill * 2, MostRefill);
        }

        _isBegun = true;
        Call = drive.ListAsync(Run.Rest(limit), epoch).AsTask();
    }

    /// <summary>
    /// Consumes the response. Returns false if the drive failed, or if it does not vote, so that a missing row proves
    /// nothing.
    /// </summary>
    public bool TryTake(DriveResult<ListReply> reply)
    {
        Call = null;
        bool isTaken = reply is { IsOk: true, Value.IsVoting: true } && Run.TryTake(reply.Value);
        Floor = isTaken ? reply.Value.Floor : Floor;
        LeaveIfDone();
        return isTaken;
    }

    public void Advance()
    {
        Run.Advance();
        LeaveIfDone();
    }

    /// <summary>
    /// Skips all rows before a name, which must lie after the current common prefix. Null skips all rows.
    /// </summary>
    public void SkipTo(byte[]? name)
    {
        _inner = null;
        _outer.SkipTo(name);
    }

    /// <summary>Continues within a common prefix, one register at a time.</summary>
    /// <param name="prefix">The prefix.</param>
    /// <param name="from">The first name to list.</param>
    /// <param name="behind">The first name after the prefix, or null if there is none.</param>
    public void LookInside(ReadOnlyMemory<byte> prefix, byte[] from, byte[]? behind)
    {
        if (_inner is null)
        {
            _inner = new RowRun(request with { Prefix = prefix, From = from, OlderThan = null, Delimiter = default });
            _outer.SkipTo(behind);
        }
        else
        {
            _inner.SkipTo(from);
            LeaveIfDone();
        }
    }

    private void LeaveIfDone()
    {
        if (_inner is { IsEnd: true })
        {
            _inner = null;
        }
    }
}

using Cairn.Drives;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Quorum;
using Cairn.Objects.Healing;

namespace Cairn.Objects.Rebalance;

/// <summary>Reads one drive's entries in one space of one bucket, by name, and the youngest of a name first.</summary>
/// <remarks>It holds one page at a time, however many versions a register has.</remarks>
/// <param name="drive">The drive.</param>
/// <param name="first">The request for the first page.</param>
/// <param name="epoch">The epoch that the calls carry.</param>
internal sealed class ScanCursor(DriveHandle drive, ListRequest first, long epoch)
{
    private readonly Queue<(ReadOnlyMemory<byte> Name, RegisterEntry Entry)> _entries = [];
    private ListRequest? _next = first;

    public DriveHandle Drive => drive;

    /// <summary>If set, a page is accepted although the drive may have omitted a damaged row.</summary>
    public bool SkipsDamage { get; init; }

    public bool HasEntry => _entries.Count > 0;

    /// <summary>The page is used up, and the drive may hold more.</summary>
    public bool NeedsPage => !HasEntry && _next is not null;

    public (ReadOnlyMemory<byte> Name, RegisterEntry Entry) Current => _entries.Peek();

    public RegisterEntry Take() => _entries.Dequeue().Entry;

    /// <summary>Returns a negative number if the first entry is listed before the second, and 0 for a tie.</summary>
    public static int Compare(
        (ReadOnlyMemory<byte> Name, RegisterEntry Entry) left, (ReadOnlyMemory<byte> Name, RegisterEntry Entry) right)
    {
        int byName = left.Name.Span.SequenceCompareTo(right.Name.Span);
        return byName != 0 ? byName : right.Entry.Birth.CompareTo(left.Entry.Birth);
    }

    /// <summary>Reads pages until there is an entry or the listing ends.</summary>
    /// <exception cref="HealInterruptedException">The drive does not respond, or may have omitted an entry.</exception>
    public async Task FillAsync(CancellationToken cancellationToken)
    {
        while (!HasEntry && _next is { } request)
        {
            cancellationToken.ThrowIfCancellationRequested();
            DriveResult<ListReply> reply = await drive.ListAsync(request, epoch);
            if (!reply.IsOk)
            {
                throw new HealInterruptedException($"drive {drive.Id} cannot be listed: {reply.Fault}");
            }

            if (!reply.Value.IsVoting && !SkipsDamage)
            {
                throw new HealInterruptedException($"drive {drive.Id} has records that must be repaired first");
            }

            foreach (ListRow row in reply.Value.Rows)
            {
                foreach (RegisterEntry entry in row.Entries)
                {
                    _entries.Enqueue((row.Name, entry));
                }
            }

            _next = reply.Value is { IsEnd: false, Rows: [.., var last] } ? RegisterWalk.After(request, last) : null;
        }
    }
}

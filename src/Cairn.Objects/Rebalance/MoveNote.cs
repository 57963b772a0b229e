using System.Globalization;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using System.Text;
using Cairn.Drives;
using Cairn.Drives.Bays;
using Cairn.Objects.Layout;

namespace Cairn.Objects.Rebalance;

/// <summary>Keeps a node's counts of a move on one of its drives, so that a restart does not reset them.</summary>
/// <remarks>Failure: the counts are only displayed. If they cannot be read or written, they begin at zero.</remarks>
/// <param name="bays">The drives of the node.</param>
internal sealed class MoveNote(IReadOnlyList<DriveBay> bays)
{
    private const string Document = "move";

    /// <summary>Identifies a move by its destination, which stays the same from its first step to its last.</summary>
    public static long Identify(StoreLayout layout)
    {
        ReadOnlySpan<ushort> table = layout.Progress.Target.IsEmpty ? layout.Table.Span : layout.Progress.Target.Span;
        return (long)(XxHash64.HashToUInt64(MemoryMarshal.AsBytes(table)) >> 1);
    }

    public async ValueTask<MoveCounts> ReadAsync(long move, CancellationToken cancellationToken)
    {
        if (FindBay()?.Drive is not { } drive
            || await drive.ReadDocumentAsync(Document, cancellationToken) is not { IsOk: true, Value: { } bytes })
        {
            return default;
        }

        long[] numbers = [.. Encoding.UTF8.GetString(bytes).Split(' ').Select(ParseNumber)];
        return numbers is [var id, >= 0, >= 0, >= 0, >= 0 and <= int.MaxValue] && id == move
            ? new MoveCounts(numbers[1], numbers[2], numbers[3], TimeSpan.FromSeconds(numbers[4]))
            : default;
    }

    public async Task WriteAsync(long move, MoveCounts counts, CancellationToken cancellationToken)
    {
        if (FindBay()?.Drive is { } drive)
        {
            string text = string.Create(
                CultureInfo.InvariantCulture,
                $"{move} {counts.Positions} {counts.Objects} {counts.Bytes} {(long)counts.Elapsed.TotalSeconds}");
            _ = await drive.WriteDocumentAsync(Document, Encoding.UTF8.GetBytes(text), cancellationToken);
        }
    }

    private static long ParseNumber(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long number) ? number : -1;

    private DriveBay? FindBay() => bays.FirstOrDefault(bay => bay.State == DriveState.Online);
}

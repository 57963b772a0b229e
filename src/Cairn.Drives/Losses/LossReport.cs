using Cairn.Drives.Index;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.Primitives.Ids;

namespace Cairn.Drives.Losses;

/// <summary>The periods of which a drive may have lost changes. The default is that of an intact drive.</summary>
/// <remarks>
/// Purpose: a drive that does not vote may still know most of its history. The report travels as the journal lines of
/// a reserved ID, so it needs no call of its own. An older release has no such lines, and thus claims nothing.
/// See: docs/design/lost-ranges.md.
/// </remarks>
/// <param name="Rows">The period of the changes that a register in doubt may lack.</param>
/// <param name="Journal">The period of the missed writes that the drive's journal may lack.</param>
public readonly record struct LossReport(BallotWindow Rows, BallotWindow Journal)
{
    /// <summary>The ID whose journal lines are the report.</summary>
    public static DriveId Mark { get; } = new(new Guid("ffffffff-ffff-ffff-ffff-fffffffffff8"));

    /// <summary>The ID that has one line after a register if the drive has not flagged that register as damaged.</summary>
    public static DriveId UnharmedMark { get; } = new(new Guid("ffffffff-ffff-ffff-ffff-fffffffffff9"));

    /// <summary>The report of a drive that may have lost anything.</summary>
    public static LossReport Everything { get; } = new(BallotWindow.All, BallotWindow.All);

    /// <summary>True if <see cref="LostRange.AreKeysNamed"/> holds for all ranges of the drive.</summary>
    public bool AreKeysNamed { get; init; }

    /// <summary>True if the drive has lost a record that another drive has kept, although the ranges of all drives cover it.</summary>
    public bool HasDistinctLoss { get; init; }

    /// <summary>Returns the report in a drive's lines, or the most that can be assumed if there are none.</summary>
    public static LossReport Decode(IReadOnlyList<MissedWrite> lines, bool isRecovering)
    {
        if (lines is [var rows, var journal, ..])
        {
            return new LossReport(new(rows.Slot.Birth, rows.Ballot), new(journal.Slot.Birth, journal.Ballot))
            {
                AreKeysNamed = lines.Count > 2,
                HasDistinctLoss = lines.Count > 3,
            };
        }

        return isRecovering ? Everything : new LossReport(BallotWindow.All, default);
    }

    /// <param name="ranges">The drive's lost ranges.</param>
    /// <param name="isVoting">False if the drive is recovering.</param>
    /// <param name="hasDistinctLoss">See <see cref="HasDistinctLoss"/>.</param>
    internal static MissedWrite[] Encode(IReadOnlyList<LostRange> ranges, bool isVoting, bool hasDistinctLoss)
    {
        if (ranges.Count == 0 || !(isVoting || ranges.Any(range => range.IsOfStatus)))
        {
            return [];
        }

        BallotWindow rows = default;
        BallotWindow journal = default;
        foreach (LostRange range in ranges)
        {
            // The range of a log accounts for the other ranges of the same repair.
            bool isAccounted = range.IsOfStatus || ranges.Any(other => other.IsOfLog && other.Ballot == range.Ballot.Next);
            rows = rows.Join(isAccounted ? range.Log : BallotWindow.All);
            journal = journal.Join(range.IsJournalLost ? BallotWindow.All : range.Log);
        }

        MissedWrite[] lines =
            [ToLine("rows"u8, rows), ToLine("journal"u8, journal), ToLine("named"u8, default), ToLine("distinct"u8, default)];
        bool areKeysNamed = isVoting && ranges.All(range => range.AreKeysNamed);
        return lines[..(!areKeysNamed ? 2 : hasDistinctLoss ? 4 : 3)];
    }

    /// <summary>Lists the lines of <see cref="UnharmedMark"/>.</summary>
    /// <exception cref="Os.DriveIoException">The device failed, or the row is corrupt.</exception>
    internal static async ValueTask<IReadOnlyList<MissedWrite>> ListUnharmedAsync(IDriveIndex index, RegisterKey key)
    {
        byte[]? row = await index.GetAsync(IndexFamily.Heads, key.Encoded);
        bool isNamed = row is not null && RegisterHead.Decode(key.Encoded.Span, row).IsDamaged;
        return isNamed ? [] : [new MissedWrite(UnharmedMark, key, VersionId.Null, Ballot.Zero)];
    }

    private static MissedWrite ToLine(ReadOnlySpan<byte> name, BallotWindow window) =>
        new(Mark, RegisterKey.Of(RegisterSpace.Documents, default, name), new VersionId(window.After), window.UpTo);
}

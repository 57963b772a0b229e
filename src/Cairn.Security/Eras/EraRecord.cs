using Cairn.Primitives.Clocks;

namespace Cairn.Security.Eras;

/// <summary>The latest date of the credentials that a store has issued, and the corrections of its clock.</summary>
/// <remarks>Invariant: a credential that a record ends is also ended by every record that follows from it.</remarks>
/// <param name="Corrections">The oldest one comes first.</param>
/// <param name="IssuedUntil">No credential of the present era has a later date. It is null before the first one.</param>
internal sealed record EraRecord(ClockCorrection[] Corrections, DateTimeOffset? IssuedUntil)
{
    /// <summary>Every request with temporary credentials is compared with all corrections.</summary>
    private const int MaxCorrections = 16;

    /// <summary>One write covers the credentials of this period. It must stay well below <see cref="MinStep"/>.</summary>
    private static readonly TimeSpan Lead = StoredTime.WideSkew / 4;

    /// <summary>This is below the margin at which a date alone ends access, so every such refusal becomes permanent.</summary>
    private static readonly TimeSpan MinStep = StoredTime.WideSkew / 2;

    public static EraRecord Empty { get; } = new([], null);

    public int GetEra() => Corrections is [.., var last] ? last.Era : 0;

    public bool Ends(IssueStamp issued) => Array.Exists(Corrections, correction => correction.Ends(issued));

    /// <summary>Returns a record that allows for a credential with a date, or this record if it already does.</summary>
    public EraRecord Cover(DateTimeOffset? date) => date is null || date <= IssuedUntil ? this : this with { IssuedUntil = date + Lead };

    /// <summary>Returns the record of the next era if credentials are dated far in the future, and otherwise this record.</summary>
    public EraRecord Correct(DateTimeOffset now)
    {
        if (IssuedUntil is not { } until || !until.IsAheadOf(now, MinStep))
        {
            return this;
        }

        ClockCorrection[] all = [.. Corrections, new(GetEra() + 1, until, now)];
        if (all is [var first, var second, .. var rest] && all.Length > MaxCorrections)
        {
            // Merging may end more of the oldest credentials, whereas forgetting would revive some.
            all = [new(second.Era, new[] { first.From, second.From }.Max(), new[] { first.To, second.To }.Min()), .. rest];
        }

        return new EraRecord(all, null);
    }
}

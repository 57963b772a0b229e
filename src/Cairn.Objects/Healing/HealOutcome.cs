namespace Cairn.Objects.Healing;

/// <summary>What became of one value on one drive.</summary>
internal readonly record struct HealOutcome(HealVerdict Verdict, long Bytes = 0)
{
    /// <summary>A writer of the same key has won the race, so another attempt may succeed at once.</summary>
    public static HealOutcome Outbid => new(HealVerdict.Unavailable) { IsOutbid = true };

    /// <inheritdoc cref="Outbid"/>
    public bool IsOutbid { get; private init; }

    /// <summary>The drive holds what counts, as far as it can be had, and it was read back.</summary>
    public bool IsWhole => Verdict != HealVerdict.Unavailable;

    /// <summary>Returns the worse verdict, and the bytes of both.</summary>
    public HealOutcome Plus(HealOutcome other) => new(other.Verdict > Verdict ? other.Verdict : Verdict, Bytes + other.Bytes);
}

using Cairn.Drives.Registers;

namespace Cairn.Objects.Salvage;

/// <summary>One write to a slot, and what the drives prove about it.</summary>
/// <param name="Entry">The newest entry of the write. Older entries may have other tags or another code.</param>
/// <param name="Standing">What the drives prove.</param>
/// <param name="Reason">Why the value is undecided or deleted, as a sentence.</param>
internal sealed record JudgedValue(RegisterEntry Entry, VersionStanding Standing, string? Reason = null)
{
    public JudgedValue Doubt(string reason) => new(Entry, VersionStanding.Undecided, reason);
}

using Cairn.Primitives.Jobs;

namespace Cairn.Objects.Events;

/// <summary>The outcome of one attempt to send the event for a change.</summary>
/// <param name="IsWanted">False if no rule wants the change, so that nothing was sent.</param>
/// <param name="Failure">Null unless the attempt has failed.</param>
internal sealed record EventOutcome(bool IsWanted, DeliveryFailure? Failure)
{
    public static EventOutcome Unwanted { get; } = new(false, null);
}

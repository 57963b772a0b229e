namespace Cairn.Primitives.Jobs;

/// <summary>Why a receiver has not taken something.</summary>
/// <param name="Reason">For people, without secrets.</param>
/// <param name="IsAboutContent">The receiver works, and refuses this one item.</param>
public sealed record DeliveryFailure(string Reason, bool IsAboutContent = false);

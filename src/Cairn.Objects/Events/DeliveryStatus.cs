namespace Cairn.Objects.Events;

/// <summary>A target for which the change log is kept.</summary>
/// <param name="Target">Its name.</param>
/// <param name="Delivery">How it went.</param>
/// <param name="WaitingSince">The time of the oldest change that is not confirmed; null: there is none.</param>
/// <param name="LostAt">When events were last dropped because the log was full; null: never.</param>
public sealed record DeliveryStatus(string Target, DeliveryCheckpoint Delivery, DateTimeOffset? WaitingSince, DateTimeOffset? LostAt);

namespace Cairn.Objects.Lifecycle;

/// <summary>The rules of a bucket.</summary>
/// <param name="Rules">At least one is enabled.</param>
/// <param name="Since">When they were set.</param>
internal sealed record DatedRules(LifecycleRules Rules, DateTimeOffset Since);

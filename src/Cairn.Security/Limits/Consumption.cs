namespace Cairn.Security.Limits;

/// <summary>The requests and bytes that one node has admitted under a rule since its last report.</summary>
public sealed record Consumption(LimitRule Rule, long Requests, long Bytes);

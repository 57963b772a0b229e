namespace Cairn.Security.Limits;

/// <summary>Limits, and the requests that they apply to. Equal rules share one allowance, so a changed limit starts afresh.</summary>
public sealed record LimitRule(LimitScope Scope, string Account, LimitRecord Limits, string AccessKey = "");

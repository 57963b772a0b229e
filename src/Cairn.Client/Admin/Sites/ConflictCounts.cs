namespace Cairn.Client.Admin.Sites;

/// <summary>A conflict is resolved in the step that finds it, so the first two are equal.</summary>
public sealed record ConflictCounts(long Detected, long Resolved, IReadOnlyDictionary<string, long> ByStrategy);

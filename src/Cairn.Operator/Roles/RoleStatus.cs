namespace Cairn.Operator.Roles;

/// <summary>The status of a ServiceAccountRole. It is empty while the resource has no role.</summary>
internal sealed record RoleStatus(string? RoleArn = null, string? Audience = null, string? Endpoint = null);

namespace Cairn.Security.Identities.Sessions;

/// <summary>A role, and the request that assumes it.</summary>
/// <remarks>This is stored in the session token, so that a changed trust policy can judge the same request.</remarks>
/// <param name="Name">The name of the role.</param>
/// <param name="Id">The ID of the role.</param>
public sealed record AssumedRole(string Name, string Id)
{
    public string? ExternalId { get; init; }

    public string? SourceIp { get; init; }

    public bool IsSecure { get; init; }

    public string? UserAgent { get; init; }

    public string? Referer { get; init; }

    public string? Region { get; init; }
}

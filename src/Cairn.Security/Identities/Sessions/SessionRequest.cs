namespace Cairn.Security.Identities.Sessions;

/// <summary>What somebody asks for with temporary keys; as it came, and not checked yet.</summary>
/// <param name="Name">Tells this session from others in logs and policies; AWS calls it RoleSessionName.</param>
/// <param name="Duration">Null: an hour.</param>
/// <param name="Policy">JSON of what the keys may do at most; null: as much as whoever asks.</param>
public sealed record SessionRequest(string Name, TimeSpan? Duration = null, string? Policy = null)
{
    /// <summary>As <see cref="SessionOrigin.IsOfConsole"/>.</summary>
    public bool IsOfConsole { get; init; }

    /// <summary>The role to assume, or null for the caller's own permissions.</summary>
    public AssumedRole? Role { get; init; }
}

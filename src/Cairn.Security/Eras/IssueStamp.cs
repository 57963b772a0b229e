namespace Cairn.Security.Eras;

/// <summary>When a credential was issued.</summary>
/// <param name="Era">The number of clock corrections before it. Credentials of older releases have 0.</param>
/// <param name="Date">What the store's clock showed.</param>
public sealed record IssueStamp(int Era, DateTimeOffset Date);

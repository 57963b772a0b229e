namespace Cairn.Objects.Healing;

/// <summary>A page of the versions that cannot be read.</summary>
/// <param name="Versions">The entries. A page can be empty although another one follows.</param>
/// <param name="Next">The position of the next page, or null at the end.</param>
public sealed record LostPage(IReadOnlyList<LostVersion> Versions, string? Next);

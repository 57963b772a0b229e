namespace Cairn.Client.Admin;

/// <summary>A page of the versions that cannot be read.</summary>
/// <param name="Versions">The entries. A page can be empty although another one follows.</param>
public sealed record LostReport(IReadOnlyList<LostEntry> Versions)
{
    /// <summary>The parameter "from" for the next page, or null at the end.</summary>
    public string? Next { get; init; }
}

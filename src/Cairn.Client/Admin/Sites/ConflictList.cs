namespace Cairn.Client.Admin.Sites;

/// <summary>A page of the conflict log.</summary>
/// <param name="Conflicts">By bucket and key; perhaps none although more follow.</param>
/// <param name="Next">For the parameter from; null at the end.</param>
public sealed record ConflictList(IReadOnlyList<ConflictReport> Conflicts, string? Next);

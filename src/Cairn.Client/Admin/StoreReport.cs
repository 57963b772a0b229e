namespace Cairn.Client.Admin;

/// <summary>All that the console tells of the store before somebody signs in.</summary>
/// <param name="Name">What the operator calls it; null if that is not set.</param>
public sealed record StoreReport(string? Name);

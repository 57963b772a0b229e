namespace Cairn.Client.Admin;

/// <summary>An identity provider that the console offers for signing in.</summary>
/// <param name="Name">Begins the names of its users.</param>
/// <param name="DisplayName">What its button calls it; null if that is not set.</param>
public sealed record ProviderReport(string Name, string? DisplayName);

namespace Cairn.Client.Admin;

/// <summary>Sends a browser to an identity provider.</summary>
/// <param name="Address">The provider's page for this sign-in.</param>
/// <param name="State">The provider hands it back when the browser returns.</param>
public sealed record ProviderVisit(string Address, string State);

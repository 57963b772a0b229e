namespace Cairn.Operator.Connections;

/// <summary>The field spec.serviceAccounts of a store, which lets service accounts sign in with their tokens.</summary>
/// <param name="Audience">The audience that a token must have.</param>
/// <param name="Provider">The name under which the store knows this cluster as an OpenID provider.</param>
internal sealed record ServiceAccountOptions(string Audience, string Provider = "kubernetes");

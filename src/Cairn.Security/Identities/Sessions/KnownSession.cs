namespace Cairn.Security.Identities.Sessions;

/// <summary>A session whose token was opened.</summary>
/// <param name="Signer">What its keys stand for.</param>
/// <param name="Parent">The credential that asked for it; null for a user of a provider.</param>
/// <param name="Expires">From then on it does not count.</param>
internal sealed record KnownSession(Signer Signer, Credential? Parent, DateTimeOffset Expires);

namespace Cairn.Security.Keys;

/// <summary>Stands for the master keys of one name that versions need, and that a node could not find.</summary>
/// <remarks>A version records only the name of its master key, so the fingerprint of a missing key is unknown.</remarks>
/// <param name="Name">The name in the versions.</param>
/// <param name="Tried">A digest of the node's keys, none of which fitted.</param>
/// <param name="IsDoubted">A survey has been requested since, and has not come across such a version yet.</param>
public sealed record UnidentifiedMasterKey(string Name, string Tried, bool IsDoubted = false);

namespace Cairn.FunctionalTests.Damage;

/// <summary>The damage that a stopped store suffers before its node starts again.</summary>
/// <param name="Name">For example, one-of-four/kill/manifest/flip.</param>
/// <param name="Files">At most one file of each drive, or one in the state folder.</param>
internal sealed record DamageCase(string Name, FileDamage[] Files);

using Cairn.Drives.Salvage;

namespace Cairn.Server.Inspection;

/// <summary>An object, a bucket or a setting that the damage to an index concerns.</summary>
/// <param name="Name">What users call it, such as photos/cat.jpg.</param>
/// <param name="Damage">What has happened to it.</param>
internal sealed record DamagedKey(string Name, KeyDamage Damage);

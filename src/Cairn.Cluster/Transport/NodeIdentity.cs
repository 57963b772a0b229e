using Cairn.Primitives;

namespace Cairn.Cluster.Transport;

/// <summary>The identity of this process among nodes.</summary>
/// <param name="Name">The address that other nodes know it by.</param>
/// <param name="Instance">
/// 64 random bits, chosen when the process starts, so that a restarted node has a different identity.
/// </param>
/// <param name="Versions">The wire versions that the process supports.</param>
public sealed record NodeIdentity(string Name, ulong Instance, ProtocolRange Versions)
{
    /// <summary>Creates the identity of a process that is starting.</summary>
    public static NodeIdentity New(string name, IEntropy entropy)
    {
        ArgumentNullException.ThrowIfNull(entropy);
        return new NodeIdentity(name, entropy.NextUInt64(), ProtocolRange.Current);
    }
}

namespace Cairn.Cluster.Membership;

/// <summary>
/// Limits on what a member accepts from other members, so that no message can make its memory grow without bound.
/// </summary>
public static class MembershipLimits
{
    /// <summary>The maximum size of a message. State that does not fit is sent in several messages.</summary>
    public const int MaxMessageBytes = 16_384;

    /// <summary>
    /// The size up to which a probe message is filled with updates, so that it fits in one Ethernet frame.
    /// </summary>
    public const int PiggybackBytes = 1_200;

    /// <summary>
    /// The maximum UTF-8 size of an address, a zone or a program version. The longest DNS name with a port fits.
    /// </summary>
    public const int MaxTextBytes = 255;

    /// <summary>The maximum size of a member's metadata, which is sent with every update about that member.</summary>
    public const int MaxMetadataBytes = 1_024;

    /// <summary>
    /// The maximum number of accusers in a suspicion. More would not shorten its timeout (see Suspicion).
    /// </summary>
    public const int MaxAccusers = 3;

    /// <summary>The maximum number of concurrent probes that a node performs for other nodes.</summary>
    public const int MaxRelays = 64;

    /// <summary>The highest valid incarnation. A correct node counts up by one, so it never comes close.</summary>
    public const ulong MaxIncarnation = 1UL << 62;
}

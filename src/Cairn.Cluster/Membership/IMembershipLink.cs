namespace Cairn.Cluster.Membership;

/// <summary>Sends one-way messages to other nodes.</summary>
/// <remarks>
/// The receiving node passes each message to <see cref="MembershipAgent.Receive"/>. A link may lose, delay, duplicate
/// and reorder messages. The link is responsible for integrity and authenticity: it must not alter a message, or
/// deliver one from an unauthenticated sender.
/// </remarks>
public interface IMembershipLink
{
    /// <summary>
    /// Sends a message or drops it. The call never blocks and never throws because of a network failure. It queues no
    /// more than a few messages for a node that is not receiving.
    /// </summary>
    /// <param name="address">
    /// The address of a seed, or the address that the node announced in <see cref="LocalMember.Address"/>.
    /// </param>
    /// <param name="message">
    /// At most <see cref="MembershipLimits.MaxMessageBytes"/> bytes. The link may keep the buffer.
    /// </param>
    void Send(string address, ReadOnlyMemory<byte> message);
}

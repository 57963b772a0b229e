namespace Cairn.Cluster.Membership.Messages;

internal enum MessageKind : byte
{
    /// <summary>Checks whether the receiver is alive. The response is an Ack.</summary>
    Ping = 1,

    /// <summary>Confirms that the sender is alive or, in response to a PingRequest, that the subject is.</summary>
    Ack = 2,

    /// <summary>Asks the receiver to ping the subject. The response is an Ack or a Nack.</summary>
    PingRequest = 3,

    /// <summary>
    /// Reports that the subject of a PingRequest has not responded. It also shows that the sender is alive.
    /// </summary>
    Nack = 4,

    /// <summary>Carries only updates.</summary>
    Gossip = 5,

    /// <summary>
    /// Carries the sender's full state, or a part of it. If the sender wants a reply, the response is also a Sync.
    /// </summary>
    Sync = 6,
}

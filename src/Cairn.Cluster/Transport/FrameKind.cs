namespace Cairn.Cluster.Transport;

/// <summary>The purpose of a frame. The values are part of the wire protocol, so never renumber them.</summary>
public enum FrameKind : byte
{
    None = 0,

    /// <summary>The first frame from the connecting node, which contains a <see cref="Hello"/>.</summary>
    Hello = 1,

    /// <summary>Accepts a hello, and states the version that both nodes will use.</summary>
    Welcome = 2,

    /// <summary>Rejects a hello, and gives the reason in a sentence. The connection then ends.</summary>
    Refusal = 3,

    Request = 4,
    Response = 5,

    /// <summary>The caller no longer waits for the call.</summary>
    Cancel = 6,

    /// <summary>A one-way message, in either direction.</summary>
    Message = 7,

    /// <summary>Checks that the peer is alive. The response is a Pong.</summary>
    Ping = 8,
    Pong = 9,

    /// <summary>
    /// Several frames that are encrypted together. The payload is the header and payload of each frame in turn.
    /// Available from version 2 on.
    /// </summary>
    Bundle = 10,
}

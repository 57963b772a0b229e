namespace Cairn.Cluster.Transport;

/// <summary>
/// The outcome of a call. All values except Lost are part of the wire protocol, so never renumber them.
/// </summary>
public enum CallStatus : byte
{
    /// <summary>The service responded.</summary>
    Ok = 0,

    /// <summary>The other node cannot decode the request. The call had no effect.</summary>
    Malformed = 1,

    /// <summary>The other node has no such service or operation. The call had no effect.</summary>
    Unknown = 2,

    /// <summary>Too many calls are in progress. The call had no effect.</summary>
    Busy = 3,

    /// <summary>The other node had an internal error. The call may or may not have taken effect.</summary>
    Failed = 4,

    /// <summary>
    /// There is no connection, or it broke. The call may or may not have taken effect. This status is never sent.
    /// </summary>
    Lost = 255,
}

namespace Cairn.Cluster.Transport;

/// <summary>
/// A connection to another node could not be established or had to be closed. The message is for the operator.
/// </summary>
public sealed class TransportException(TransportFault fault, string message, Exception? inner = null)
    : Exception(message, inner)
{
    public TransportFault Fault => fault;

    /// <summary>The versions that the other node supports, if they are all too old. Otherwise null.</summary>
    public ProtocolRange? OlderVersions { get; init; }
}

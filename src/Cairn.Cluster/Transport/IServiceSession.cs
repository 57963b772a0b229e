namespace Cairn.Cluster.Transport;

/// <summary>One node's use of a service, for the lifetime of one connection.</summary>
public interface IServiceSession : IAsyncDisposable
{
    /// <summary>
    /// Handles a call. Calls start in the order of their arrival, and each runs until its first wait before the next
    /// one starts.
    /// </summary>
    /// <param name="operation">The number of the operation, which the service defines.</param>
    /// <param name="request">The request. Its memory is valid until the call ends.</param>
    /// <param name="cancellationToken">Signals that the caller has canceled the call or has disconnected.</param>
    /// <exception cref="MessageFormatException">
    /// The request cannot be decoded. The caller gets the status Malformed.
    /// </exception>
    ValueTask<CallReply> CallAsync(byte operation, ReadOnlyMemory<byte> request, CancellationToken cancellationToken);

    /// <summary>Handles a one-way message. It must return immediately.</summary>
    /// <exception cref="MessageFormatException">The message cannot be decoded. It is logged and dropped.</exception>
    void Receive(byte operation, ReadOnlyMemory<byte> message);
}

namespace Cairn.Cluster.Transport;

/// <summary>Handles a one-way message. It must return immediately.</summary>
/// <param name="operation">The number of the operation, which the service defines.</param>
/// <param name="message">The message. Its memory is valid only during the call.</param>
public delegate void MessageHandler(byte operation, ReadOnlyMemory<byte> message);

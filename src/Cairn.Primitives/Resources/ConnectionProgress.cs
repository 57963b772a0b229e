namespace Cairn.Primitives.Resources;

/// <summary>What the operating system reports about a connection.</summary>
/// <param name="MovedBytes">The bytes that the client has sent or acknowledged since it connected.</param>
/// <param name="HasUnsentBytes">Part of a response is waiting for the client to accept it.</param>
/// <param name="HasUnreadBytes">Bytes of the client have arrived, and are waiting for the node to read them.</param>
public readonly record struct ConnectionProgress(long MovedBytes, bool HasUnsentBytes, bool HasUnreadBytes = false);

namespace Cairn.Cluster.Transport;

/// <summary>
/// A message does not follow its format: it is truncated, is too long, or comes from an incompatible release.
/// </summary>
public sealed class MessageFormatException(string message) : Exception(message);

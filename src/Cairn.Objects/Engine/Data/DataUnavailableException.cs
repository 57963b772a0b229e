namespace Cairn.Objects.Engine.Data;

/// <summary>
/// Too few intact shards of an object are available, or its bytes contradict its record. No incorrect bytes were returned.
/// </summary>
public sealed class DataUnavailableException(string message) : IOException(message);

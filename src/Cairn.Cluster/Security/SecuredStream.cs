namespace Cairn.Cluster.Security;

/// <summary>A stream between two nodes that have authenticated each other.</summary>
/// <param name="Stream">The stream that carries the bytes.</param>
/// <param name="Outgoing">Encrypts outgoing frames. It is null if the stream itself protects them.</param>
/// <param name="Incoming">Decrypts incoming frames. It is null if the stream itself protects them.</param>
internal sealed record SecuredStream(Stream Stream, FrameSeal? Outgoing, FrameSeal? Incoming);

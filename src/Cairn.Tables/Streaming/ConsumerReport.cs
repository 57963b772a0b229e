namespace Cairn.Tables.Streaming;

/// <summary>What a node reports to the others about a source whose settings it can decrypt.</summary>
/// <param name="Node">The ID of the node.</param>
/// <param name="Source">The name of the source.</param>
/// <param name="Revision">The revision of the source to which the error belongs.</param>
/// <param name="IsConnected">False if the node cannot reach every partition.</param>
/// <param name="Error">Null if its last round succeeded.</param>
internal sealed record ConsumerReport(string Node, string Source, string Revision, bool IsConnected, string? Error);

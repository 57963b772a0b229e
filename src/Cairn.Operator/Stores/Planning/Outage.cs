namespace Cairn.Operator.Stores.Planning;

/// <summary>Records when the operator first saw that a node with this revision was not available.</summary>
internal sealed record Outage(int Node, string Revision, DateTimeOffset Since);

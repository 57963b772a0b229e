namespace Cairn.Tables.Nodes;

/// <summary>A node that serves the tables of this bucket.</summary>
public sealed record TableNode(string Id, string Address, DateTimeOffset LastSeen, bool IsRunning);

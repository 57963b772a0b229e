namespace Cairn.Admin.Live;

/// <summary>A node's process, and what it knows that stands against a restart of any node.</summary>
internal sealed record TurnAnswer(string Instance, IReadOnlyList<string> WaitsFor);

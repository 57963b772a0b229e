namespace Cairn.Client.Admin;

/// <summary>An entry of a node's log.</summary>
/// <param name="Time">By the clock of its node.</param>
/// <param name="Node">What the layout calls the node.</param>
/// <param name="Sequence">Grows by one with each entry of the node's process.</param>
/// <param name="Level">trace, debug, information, warning, error or critical.</param>
/// <param name="Source">The part of the program that wrote it.</param>
/// <param name="Message">With the exception, if there was one.</param>
public sealed record LogLine(DateTimeOffset Time, string Node, long Sequence, string Level, string Source, string Message);

namespace Cairn.Client.Admin;

/// <summary>Something that happened on a node, and may explain a change in its metrics.</summary>
/// <param name="Time">When the node noticed it.</param>
/// <param name="Node">The node's name in the layout.</param>
/// <param name="Kind">start, update or drive. There may be more.</param>
/// <param name="Text">For people.</param>
public sealed record MetricMark(DateTimeOffset Time, string Node, string Kind, string Text);

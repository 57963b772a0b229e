namespace Cairn.Primitives.Resources;

/// <summary>A resource that a node has run out of, or is about to run out of.</summary>
/// <param name="Resource">The name of the resource in the manual's table of limits, such as "connections". It is a metric label.</param>
/// <param name="Message">Complete sentences that say what the node refuses and what the operator can do. They contain no secret.</param>
/// <param name="IsExhausted">True if the node is refusing or dropping work. False if this is an early warning.</param>
public sealed record ResourceShortage(string Resource, string Message, bool IsExhausted);

namespace Cairn.Objects.Safety;

/// <summary>A message without fields, which asks a node for its <see cref="NodeView"/> or tests the link to it.</summary>
internal sealed record ViewQuestion;

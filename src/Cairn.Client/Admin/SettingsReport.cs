namespace Cairn.Client.Admin;

/// <summary>The settings of all nodes.</summary>
/// <param name="Nodes">By name.</param>
/// <param name="Conflicts">The names of settings that should be the same on all nodes and are not.</param>
/// <param name="Missing">Nodes that did not answer.</param>
/// <param name="AsOf">When the nodes were asked.</param>
public sealed record SettingsReport(
    IReadOnlyList<NodeSettings> Nodes, IReadOnlyList<string> Conflicts, IReadOnlyList<string> Missing, DateTimeOffset AsOf)
{
    /// <summary>The settings that can change while a node runs, with the values that they accept.</summary>
    public IReadOnlyDictionary<string, string[]>? Changeable { get; init; }
}

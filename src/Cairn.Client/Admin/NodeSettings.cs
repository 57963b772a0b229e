namespace Cairn.Client.Admin;

/// <summary>What a node was started with.</summary>
/// <param name="Node">What the layout calls the node.</param>
/// <param name="Settings">All that its release has.</param>
/// <param name="Ignored">A sentence for each variable that is set and has no effect.</param>
public sealed record NodeSettings(string Node, IReadOnlyList<SettingReport> Settings, IReadOnlyList<string> Ignored);

namespace Cairn.Admin.Live;

/// <param name="Name">The setting to change.</param>
/// <param name="Value">Null: the value that the node was started with.</param>
internal sealed record SettingQuestion(string Name, string? Value);

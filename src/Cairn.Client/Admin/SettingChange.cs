using System.Text.Json.Serialization;

namespace Cairn.Client.Admin;

/// <summary>Gives running nodes another value of a setting, until they restart.</summary>
/// <param name="Value">Null: the value that each node was started with.</param>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record SettingChange(string? Value);

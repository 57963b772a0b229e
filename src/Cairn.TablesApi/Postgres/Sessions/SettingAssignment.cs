namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>
/// The arguments of a call of set_config. A null value restores the value that the session started with.
/// </summary>
internal sealed record SettingAssignment(string Name, string? Value, bool IsLocal);

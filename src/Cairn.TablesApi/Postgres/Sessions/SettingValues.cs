using System.Collections.Immutable;

namespace Cairn.TablesApi.Postgres.Sessions;

/// <summary>The run-time parameters at one moment, by their standard names.</summary>
/// <param name="Session">The values that remain after a commit.</param>
/// <param name="Local">The values that take precedence until the transaction ends.</param>
internal sealed record SettingValues(
    ImmutableDictionary<string, string> Session, ImmutableDictionary<string, string> Local);

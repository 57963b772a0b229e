using System.Text;
using Cairn.Delivery.Events;
using Cairn.Objects.Events;
using Npgsql;

namespace Cairn.Brokers;

/// <summary>Keeps a table with a row for each object, or for each event. What users wrote goes in parameters only.</summary>
internal sealed class PostgresLink(BrokerOptions options) : IBrokerLink
{
    /// <summary>Connections are dear to the server, and events take milliseconds.</summary>
    private const int MostConnections = 4;

    private readonly string _table = PostgresAddress.QuoteTable(options["TABLE"]!)!;
    private NpgsqlDataSource? _source;

    public async Task OpenAsync(CancellationToken cancellationToken)
    {
        NpgsqlDataSourceBuilder builder = new();
        builder.ConnectionStringBuilder.MaxPoolSize = MostConnections;
        builder.ConnectionStringBuilder.GssEncryptionMode = GssEncryptionMode.Disable;
        foreach ((string name, string value) in PostgresAddress.Parse(options["CONNECTION_STRING"]!)!)
        {
            builder.ConnectionStringBuilder[name] = value;
        }

        // Asked first, since a user who may not make tables is refused even "if not exists".
        _source = builder.Build();
        if (await RunAsync("SELECT to_regclass($1) IS NULL", [_table], cancellationToken) is true)
        {
            string columns = options.IsNamespace
                ? "key VARCHAR PRIMARY KEY, value JSONB"
                : "event_time TIMESTAMP WITH TIME ZONE NOT NULL, event_data JSONB";
            await RunAsync($"CREATE TABLE IF NOT EXISTS {_table} ({columns})", [], cancellationToken);
        }
    }

    public Task SendAsync(ObjectEvent told, string region, CancellationToken cancellationToken)
    {
        // No text of PostgreSQL can hold a zero, and an event that is always refused would hold up all others.
        string key = EventRecord.KeyOf(told).Replace('\0', '\uFFFD');
        string row = Encoding.UTF8.GetString(EventRecord.ForRow(told, region));
        (string Sql, object[] Values) statement =
            !options.IsNamespace ? ($"INSERT INTO {_table} (event_time, event_data) VALUES ($1, $2::jsonb)", [told.Change.Time, row])
            : told.Kind == EventKinds.Removal ? ($"DELETE FROM {_table} WHERE key = $1", [key])
            : ($"INSERT INTO {_table} (key, value) VALUES ($1, $2::jsonb) ON CONFLICT (key) DO UPDATE SET value = EXCLUDED.value",
                new object[] { key, row });
        return RunAsync(statement.Sql, statement.Values, cancellationToken);
    }

    public ValueTask DisposeAsync() => _source?.DisposeAsync() ?? ValueTask.CompletedTask;

    private async Task<object?> RunAsync(string sql, object[] values, CancellationToken cancellationToken)
    {
        await using NpgsqlCommand command = _source!.CreateCommand(sql);
        command.Parameters.AddRange(values.Select(value => new NpgsqlParameter { Value = value }).ToArray());
        return await command.ExecuteScalarAsync(cancellationToken);
    }
}

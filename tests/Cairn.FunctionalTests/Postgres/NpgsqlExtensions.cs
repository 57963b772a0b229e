using Npgsql;
using Xunit;

namespace Cairn.FunctionalTests.Postgres;

internal static class NpgsqlExtensions
{
    public static NpgsqlCommand Command(this NpgsqlConnection connection, string sql, params object[] values)
    {
        NpgsqlCommand command = new(sql, connection);
        command.Parameters.AddRange(values.Select(value => value as NpgsqlParameter ?? new NpgsqlParameter { Value = value }).ToArray());
        return command;
    }

    public static Task<int> RunAsync(this NpgsqlConnection connection, string sql, params object[] values) =>
        connection.Command(sql, values).ExecuteNonQueryAsync();

    /// <summary>Returns the cells of all rows in one list.</summary>
    public static async Task<List<object>> ReadAsync(this NpgsqlConnection connection, string sql, params object[] values)
    {
        await using NpgsqlDataReader rows = await connection.Command(sql, values).ExecuteReaderAsync();
        List<object> cells = [];
        while (await rows.ReadAsync())
        {
            cells.AddRange(Enumerable.Range(0, rows.FieldCount).Select(rows.GetValue));
        }

        return cells;
    }

    /// <summary>Asserts that the server reports this SQLSTATE, and returns its message.</summary>
    public static async Task<string> FailsWithAsync(this Task call, string state)
    {
        PostgresException failure = await Assert.ThrowsAsync<PostgresException>(() => call);
        Assert.True(failure.SqlState == state, $"Expected {state}, but got {failure.Message}");
        return failure.MessageText;
    }
}

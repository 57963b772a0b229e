using System.Text;
using Cairn.Hosting;
using Cairn.Primitives.Memory;
using Cairn.Tables;
using Cairn.Tables.Parsing;
using Cairn.Tables.Schemas;
using Cairn.Tables.Service;
using Cairn.Tables.Syntax;
using Cairn.TablesApi.Postgres.Inserts;
using Cairn.TablesApi.Postgres.Sessions;
using Cairn.TablesApi.Postgres.Types;
using Cairn.TablesApi.Postgres.Wire;
using Xunit;

namespace Cairn.UnitTests.Tables;

/// <summary>The parsers of the PostgreSQL port either accept a damaged input or report it with a SQLSTATE.</summary>
public sealed class PostgresFuzzTests
{
    /// <summary>No statement of these tests reaches the store or the engine.</summary>
    private static readonly TableService Tables =
        new(new(null!, null!, new() { NodeId = "n" }, TimeProvider.System, new SystemEntropy(), null!));

    [Theory]
    [InlineData("DECIMAL", "-12345.000678")]
    [InlineData("DATE", "2024-02-29")]
    [InlineData("TIME", "01:02:03.5")]
    [InlineData("TIMESTAMP", "2024-02-29 01:02:03.5")]
    [InlineData("INTERVAL", "1 year 2 days 01:02:03")]
    [InlineData("UUID[]", "{f81d4fae-7dec-11d0-a765-00a0c91e6bf6}")]
    [InlineData("BIGINT[]", "{1,NULL,-3}")]
    [InlineData("VARCHAR[]", """{a,"b \" c",NULL}""")]
    public void Damaged_parameters_are_read_or_refused(string engineType, string text)
    {
        PostgresType type = PostgresType.Of(engineType);
        byte[] binary = BinaryValues.Encode(type, text, new FieldWriter()).Written.ToArray();
        Mutations.Run(binary, bytes => Parameter.Read(1, type, new FieldReader(bytes), isBinary: true), IsRefusal);
        Mutations.Run(Encoding.UTF8.GetBytes(text), bytes => Parameter.Read(1, type, new FieldReader(bytes), isBinary: false), IsRefusal);
    }

    [Fact]
    public void Damaged_SCRAM_messages_are_read_or_refused() =>
        Mutations.Run([.. "n,,n=a,r=abcdef"u8], bytes => _ = new ScramExchange(Encoding.UTF8.GetString(bytes)), IsRefusal, ",", "=");

    [Theory]
    [InlineData("BEGIN READ ONLY; SAVEPOINT a; ROLLBACK TO a; SET statement_timeout = '5s'; SHOW TimeZone; RESET ALL; DEALLOCATE x; END")]
    [InlineData(@"SELECT format_type(a, $1::numeric), CAST('t' AS regclass), '\x00'::bytea FROM pg_catalog.pg_class c WHERE c.a ~ 'b'")]
    [InlineData(@"SET LOCAL search_path TO a, 'b', ""C""; SET a.b=-1")]
    [InlineData(@"SET TIME ZONE INTERVAL '+00:00' HOUR; SET a.c = E'\t'; RESET a.b")]
    [InlineData("SELECT set_config('a.b', $1::text, true), has_table_privilege(user, $$t$$, 'select')")]
    [InlineData("SELECT pg_get_indexdef(1, 2, true)")]
    [InlineData(
        "SELECT indkey[0], indkey::text, array_lower(indkey, 1) FROM cairn.information_schema.columns, version() AS v")]
    [InlineData("CREATE TEMP TABLE pg_temp.t (a int) ON COMMIT DROP AS FROM u; INSERT INTO t (a) VALUES ($1::int, -1.5, 'b'), (NULL)")]
    public void Damaged_statements_are_translated_or_refused(string sql) => Mutations.Run(
        Encoding.UTF8.GetBytes(sql),
        bytes =>
        {
            MessageChannel channel = new(Stream.Null);
            PortMemory memory = new(MemoryBudget.CreateAmple(TimeProvider.System), 1, 1);
            using SessionState session =
                new(channel, new SessionSettings(channel, [], false), memory, 1, Tables.OpenSession());
            foreach (ParsedSql text in PreparedStatement.Split(Encoding.UTF8.GetString(bytes)).Where(text => text.Nodes.Count > 0))
            {
                PreparedStatement statement = new(text, []);
                _ = statement.Kind is null
                    ? SessionCommands.RunAsync(statement.Sql, session, _ => Task.CompletedTask,
                        () => Task.CompletedTask)
                        .GetAwaiter().GetResult()
                    : statement.TranslateUnbound().Syntax.Text;
                _ = session.Settings.StatementTimeout;
                _ = PlainInsert.Parse(text);
                _ = TemporaryDefinition.Parse(text);
            }
        },
        IsRefusal,
        "(", ")", "'", "\"", "::", ",", ".", ";", " $9", " $0", " pg_catalog.", " AS ", " OPERATOR(a.~)", " COLLATE default", "--");

    private static bool IsRefusal(Exception failure) => failure is SqlStateException or TableException;
}

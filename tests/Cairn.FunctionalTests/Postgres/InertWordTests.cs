using Cairn.FunctionalTests.Hosting;
using Cairn.FunctionalTests.Sql;
using Npgsql;
using Xunit;

namespace Cairn.FunctionalTests.Postgres;

/// <summary>Keywords in literals, comments, aliases and quoted names change no value, type, warning or error.</summary>
/// <remarks>
/// A statement runs with harmless words, and then with random ones. TEXT stands for a literal, QUOTED for a name in
/// quotes, LABEL for a name after AS or a period, BARE for an alias without AS, and NAME for any other name. A comment
/// can take the place of each space and each tilde. The variable CAIRN_WORD_SEEDS raises the number of seeds.
/// </remarks>
[Trait("suite", "sim")]
public sealed class InertWordTests(S3Server server, SqlTables tables) : IClassFixture<SqlTables>
{
    private static readonly string[] Names = ["set", "values", "update", "recursive", "pg_temp", "decimal", "dates"];

    private static readonly string[] BareAliases =
        [.. Names, "select", "table", "join", "distinct", "using", "show", "case", "end", "user", "only"];

    private static readonly string[] Labels =
        [.. BareAliases, "from", "where", "returning", "union", "with", "as", "on", "order", "window", "variadic"];

    private static readonly string[] Phrases =
    [
        .. Labels, "columns", ".", "\"", "'", "$1 ? ;", "->> --", "\"sum\"(", "\"unnest\"(", " OVER (", "(SELECT ",
        "random()", "cairn_own_ error(", "FROM pg_class", "1 month 30 days", "for update",
    ];

    private static readonly string[] PortStatements =
    [
        "SELECT n AS LABEL FROM t ORDER BY 1",
        "SELECT q.LABEL FROM u , ( SELECT n AS LABEL FROM t ) q ORDER BY 1",
        "SELECT n BARE , s , 1 AS QUOTED FROM t ORDER BY 1",
        "SELECT n BARE FROM t ORDER BY 1",
        "SELECT m FROM t NAME , u WHERE NAME.n = 1",
        "SELECT m FROM ( SELECT 1 AS NAME ) q JOIN t ON NAME = n , u",
        "SELECT user , 1 AS LABEL , TEXT = ''",
        "SELECT set_config~( 'my.name' , 'a' , true ) AS LABEL",
        "SELECT nspname AS LABEL FROM pg_namespace NAME WHERE nspname = 'shop'",
        "SELECT lower~( 'T' )::regclass::text AS QUOTED",
        "SELECT ntile( sign( length( TEXT ) )::int ) OVER ( ) FROM t",
        "SELECT DISTINCT ON ( n ) s = TEXT FROM t ORDER BY n",
        "SELECT sum( 1.0 / ( n - 1 ) ) FILTER ( WHERE n > 1 AND s <> TEXT ) FROM t",
        "SELECT sum( 1.0 / QUOTED ) FILTER ( WHERE QUOTED > 0 ) FROM ( SELECT n - 1 AS QUOTED FROM t ) q",
        "SELECT d + INTERVAL '1' MONTH , d + INTERVAL '30' DAY FROM t ORDER BY n",
        "INSERT INTO u SELECT n AS LABEL FROM t WHERE n > 5",
        "INSERT INTO u SELECT n BARE FROM t WHERE n > 5 RETURNING m",
        "DELETE FROM t USING ( SELECT interval '1 day' AS i ) QUOTED WHERE n > 5 RETURNING n , TEXT , version~( )",
    ];

    private static readonly string[] NativeStatements =
    [
        "SELECT typeof( $1 ) , 1 AS LABEL , 2 AS QUOTED",
        "SELECT $1 > 0 , last_day( TIMESTAMP '2024-01-05' ) = '2024-01-31 10:00' AS NAME",
        "SELECT $1 > 0 , d + INTERVAL 1 MONTH , d + INTERVAL 30 DAY FROM ( VALUES ( DATE '2024-02-01' ) ) QUOTED ( d )",
    ];

    private static int Seeds =>
        int.TryParse(Environment.GetEnvironmentVariable("CAIRN_WORD_SEEDS"), out int seeds) ? seeds : Phrases.Length;

    [Fact]
    public async Task On_the_port_no_word_changes_a_statement()
    {
        await using PostgresNode node = await PostgresNode.StartAsync(server);
        await using NpgsqlConnection db = await node.ConnectAsync();
        await db.RunAsync("SET cairn.postgres_semantics = on; CREATE SCHEMA shop; SET search_path = shop");
        await db.RunAsync("CREATE TABLE t AS SELECT n, 'a' AS s, date '2024-02-01' AS d FROM generate_series(1, 2) n");
        await db.RunAsync("CREATE TABLE u AS SELECT 7 AS m");
        List<object> seen = [];
        db.Notice += (_, notice) => seen.Add(notice.Notice.MessageText);
        await CompareAsync(PortStatements, async sql =>
        {
            seen.Clear();
            await using NpgsqlDataReader rows = await db.Command(sql).ExecuteReaderAsync();
            seen.AddRange(Enumerable.Range(0, rows.FieldCount).Select(rows.GetDataTypeName));
            while (await rows.ReadAsync())
            {
                seen.AddRange(Enumerable.Range(0, rows.FieldCount).Select(rows.GetValue));
            }

            return string.Join(' ', seen);
        });

        Assert.Equal([1], await db.ReadAsync("SELECT * FROM (VALUES (1)) current_setting(a)"));
        Assert.Equal([1], await db.ReadAsync("SELECT total FROM (SELECT 1 AS Total FROM u \"Total\") q"));
    }

    [Fact]
    public Task On_the_other_interfaces_no_word_changes_a_statement() =>
        CompareAsync(NativeStatements, sql => tables.ReadAsync(sql, 0.5));

    [Fact]
    public async Task Neither_an_alias_nor_quotes_hide_a_conversion_that_rounds()
    {
        await tables.RunAsync("CREATE TABLE codes AS SELECT 1 AS n, '1.4' AS s");
        await tables.RefuseAsync("FROM (SELECT s AS n FROM codes) WHERE n = 1");
        Assert.Equal(
            await tables.ReadAsync("SELECT 0.1::float4 > 0.1"), await tables.ReadAsync("SELECT 0.1::\"float4\" > 0.1"));
    }

    private static async Task CompareAsync(string[] statements, Func<string, Task<string>> run)
    {
        List<string> differences = [];
        foreach (string statement in statements)
        {
            string sql = Fill(statement.Replace("~", ""), _ => "plain", "'plain'");
            Exception? failure = await Record.ExceptionAsync(async () =>
            {
                string expected = await run(sql);
                for (int seed = 0; seed < Seeds; seed++)
                {
                    sql = Disguise(statement, seed);
                    Assert.Equal(expected, await run(sql));
                }
            });
            differences.AddRange(failure is null ? [] : [$"{sql}\n{failure.Message}"]);
        }

        Assert.True(differences.Count == 0, string.Join("\n\n", differences));
    }

    /// <summary>The first seeds try each word in each place, and the later ones combine the words at random.</summary>
    private static string Disguise(string statement, int seed)
    {
        Random random = new(seed);
        string Pick(string[] words) => words[(seed < Phrases.Length ? seed : random.Next()) % words.Length];
        string Gap() =>
            random.Next(6) switch { 0 => $"/* {Pick(Phrases)} */", 1 => $" -- {Pick(Phrases)}\n", _ => " " };
        string text = Pick(Phrases);
        string literal = random.Next(3) == 0 ? $"$q${text}$q$" : $"'{text.Replace("'", "''")}'";
        IEnumerable<string> parts = statement.Split('\'').Select((part, index) => index % 2 == 1
            ? part
            : string.Concat(part.Select(letter => letter is ' ' or '~' ? Gap() : $"{letter}")));
        return Fill(string.Join('\'', parts), Pick, literal);
    }

    private static string Fill(string statement, Func<string[], string> pick, string literal) => statement
        .Replace("NAME", pick(Names))
        .Replace("BARE", pick(BareAliases))
        .Replace("LABEL", pick(Labels))
        .Replace("QUOTED", $"\"{pick(Phrases).Replace("\"", "\"\"")}\"")
        .Replace("TEXT", literal);
}

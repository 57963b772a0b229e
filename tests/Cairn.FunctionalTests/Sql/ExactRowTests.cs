using System.Text;
using Cairn.Import;
using Cairn.Import.Files;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Maintenance;
using Cairn.Tables.Queries;
using Cairn.Tables.Rows;
using Cairn.Tables.Service;
using Cairn.Tables.Storage;
using Cairn.Tables.Writing;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>The row API, imports, defaults and retention on exact tables.</summary>
public sealed class ExactRowTests(SqlTables tables) : IClassFixture<SqlTables>
{
    /// <summary>A type, a value in SQL, the same value in JSON, and a value that does not fit.</summary>
    private static readonly (string Type, string Sql, string Json, string Bad)[] Values =
    [
        ("smallint", "-32768", "-32768", "32768"),
        ("int", "7 / 2", "3.0", "3.5"),
        ("bigint", "9007199254740993", "'9007199254740993'", "9223372036854775808"),
        ("boolean", "'yes'", "true", "1"),
        ("real", "0.1", "0.1", "1e39"),
        ("double precision", "'-Infinity'", "'-Infinity'", "1e999"),
        ("numeric", "1.000000001", "1.000000001", "1e-10"),
        ("numeric(4,2)", "1.005", "'1.01'", "100"),
        ("varchar(2)", "'é😀  '::character varying", "'é😀 '", "'abc'"),
        ("text", @"'a''\b'", @"'a\u0027\\b'", @"'\u0000'"),
        ("date", "'1969-12-31'", "'1969-12-31'", "'2023-02-29'"),
        ("time(1)", "'23:59:59.95'", "'23:59:59.95'", "'25:00:00'"),
        ("timestamp(0)", "'1999-01-01 00:00:00.5'", "'1999-01-01T00:00:00.5'", "5"),
        ("timestamptz(3)", "'2024-01-01 01:00:00.0005+01'", "'2024-01-01T00:00:00.0005Z'", "'noon'"),
        ("uuid", "'a0eebc999c0b4ef8bb6d6bb9bd380a11'", "'A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11'", "'a'"),
        ("bytea", @"'\x00ff'", "'AP8='", "'?'"),
        ("json", """'{"a": [1e999]}'""", "{'a': [1e999]}", @"['\ud800']"),
        ("jsonb", """'"1"'::jsonb""", "'1'", "[1,]"),
        ("date[]", "'{2024-01-01,NULL}'", "['2024-01-01',null]", "[1]"),
        ("text[]", "'{}'", "[]", @"'[\'\\ud800\']'"),
    ];

    private readonly PostgresDialect _session = new(tables);

    private TableServiceParts Parts =>
        new(tables.Bucket, tables.Engine, new() { NodeId = "other" }, TimeProvider.System, tables, tables);

    [Fact]
    public async Task A_value_is_the_same_from_SQL_from_a_default_and_from_the_API()
    {
        string columns = string.Join(',', Values.Select((value, n) => $"c{n} {value.Type} DEFAULT {value.Sql}"));
        string payload = string.Join(',', Values.Select((value, n) => $"'c{n}':{value.Json}"));
        await _session.RunAsync(
            $"CREATE TABLE typed (k serial PRIMARY KEY, {columns})",
            $"INSERT INTO typed VALUES (1, {string.Join(',', Values.Select(value => value.Sql))})",
            "INSERT INTO typed (k) VALUES (2), (3)");
        await tables.RunAsync("INSERT INTO typed DEFAULT VALUES");
        await tables.Service.Changes.UpdateAsync("typed", Row(payload, "3"), isPartial: false, default);
        WriteReceipt receipt =
            await WriteAsync("typed", [payload, "", .. Values.Select((value, n) => $"'c{n}':{value.Bad}")]);
        Assert.Equal(["5", "6"], receipt.Ids.OfType<string>());

        string row = await tables.AskAsync("SELECT * EXCLUDE (k) FROM typed WHERE k = 1");
        await tables.AssertBeforeAndAfterFlushAsync(
            "typed", "SELECT * EXCLUDE (k) FROM typed", string.Join(' ', Enumerable.Repeat(row, 6)));
    }

    [Fact]
    public async Task Functions_are_evaluated_for_each_write_and_other_expressions_are_refused()
    {
        await _session.RunAsync(
            "CREATE TABLE stamped (id uuid DEFAULT gen_random_uuid() PRIMARY KEY, n int DEFAULT NULL, a timestamptz "
            + "DEFAULT now() NOT NULL, b timestamp DEFAULT (now() AT TIME ZONE 'utc'), c date DEFAULT CURRENT_DATE)",
            "INSERT INTO stamped VALUES (DEFAULT), (DEFAULT)",
            "ALTER TABLE stamped ALTER n SET DEFAULT 5, ALTER n TYPE bigint");
        await WriteAsync("stamped", "", "'n':null");
        await _session.RunAsync("ALTER TABLE stamped ALTER n DROP DEFAULT");
        await WriteAsync("stamped", "");
        Assert.Equal("5,5", await tables.ReadAsync("SELECT count(*), sum(n) FROM stamped WHERE a = b AND c = b::DATE"));
        foreach (string change in (string[])
        [
            "ALTER n SET DEFAULT random()", "ALTER n SET DEFAULT (SELECT 1)", "ALTER n SET DEFAULT now()",
            "ALTER a SET DEFAULT now() + interval '1 day'", "ADD d int DEFAULT 1",
        ])
        {
            await _session.RefuseAsync($"ALTER TABLE stamped {change}", SqlCondition.NotSupported);
        }
    }

    [Fact]
    public async Task Rows_are_checked_and_addressed_by_their_key()
    {
        await _session.RunAsync("CREATE TABLE items (\"Item No\" int PRIMARY KEY, id text NOT NULL, n int DEFAULT 7)");
        RowInput[] rows =
        [
            Row("'id':'a','n':1", "1"), Row("'item_no':2,'ID':'b','n':2"), Row("'id':'c'", "3"),
            Row("'id':'x'"), Row("", "4"), Row("'id':null", "4"), Row("'id':'x','more':1", "4"), Row("'id':'x'", "04"),
            Row("'id':'x','Item No':5", "4"), Row("'id':'x','Id':'y'", "4"),
            Row("'id':'x'", "4") with { Timestamp = DateTimeOffset.UnixEpoch },
        ];
        WriteReceipt receipt = await tables.Service.Writes.WriteAsync("items", rows, null, default);
        Assert.Equal(["1", "2", "3"], receipt.Ids.OfType<string>());
        TableChanges changes = tables.Service.Changes;
        Assert.NotNull(await changes.FindAsync("items", "3", default));
        await _session.RefuseAsync("INSERT INTO items VALUES (3, 'x')", SqlCondition.UniqueViolation);
        await changes.UpdateAsync("items", Row("'id':'A'", "1"), isPartial: true, default);
        await changes.UpdateAsync("items", Row("'id':'B'", "2"), isPartial: false, default);
        Assert.Equal(1, await changes.DeleteAsync("items", ["3", "1.0"], default));
        await Assert.ThrowsAsync<TableException>(() => changes.UpdateAsync("items", rows[2], isPartial: true, default));
        Assert.Equal("1,A,1 2,B,7", await tables.ReadAsync("FROM items ORDER BY 1"));
    }

    [Fact]
    public async Task The_current_time_is_not_supplied_for_a_key()
    {
        await _session.RunAsync("CREATE TABLE ticks (n int, seen timestamptz DEFAULT now() PRIMARY KEY)");
        Assert.Equal(2, (await WriteAsync("ticks", "'n':1", "'n':2")).Refused.Count);
    }

    [Fact]
    public async Task A_random_history_on_two_nodes_keeps_the_last_row_of_each_key()
    {
        await _session.RunAsync("CREATE TABLE history (v0 int, \"A\" int, b text, PRIMARY KEY (b, \"A\"))");
        await using TableService other = new(Parts);
        Random random = new(73);
        SortedDictionary<(int, int), int> model = [];
        string column = "v0";
        for (int step = 1; step <= 24; step++)
        {
            TableService node = random.Next(2) == 0 ? other : tables.Service;
            (int A, int B) key = (random.Next(2), random.Next(2));
            RowInput row = Row($"'a':{key.A},'b':'{key.B}','{column}':{step}");
            model[key] = step;
            Task write = random.Next(4) switch
            {
                0 => node.Loads.LoadAsync("history", [], AsyncEnumerable.Repeat(row, 2), default),
                1 => node.Writes.WriteAsync("history", [row], new($"p{step}", 1), default),
                _ => node.Writes.WriteAsync("history", [row, row], null, default),
            };
            await write;
            if (random.Next(5) == 0)
            {
                await tables.RunAsync($"ALTER TABLE history RENAME {column} TO v{step}");
                column = $"v{step}";
            }

            Assert.Equal(
                string.Join(' ', model.Values), await tables.ReadAsync($"SELECT {column} FROM history ORDER BY a, b"));
        }
    }

    [Theory]
    [InlineData("overtaken", false, "{'m':1,'gone':null} {'m':4000000000,'gone':null}")]
    [InlineData("undone", true, "{'n':1,'gone':'a'}")]
    public async Task A_delayed_log_object_follows_the_columns(string table, bool restores, string expected)
    {
        await _session.RunAsync($"CREATE TABLE {table} AS SELECT 1 AS n, 'a' AS gone");
        string backup = (await tables.Service.Backups.BackUpAsync(default)).Name;
        await _session.RunAsync($"ALTER TABLE {table} ALTER n TYPE bigint");
        await WriteAsync(table, "'n':4000000000,'gone':'b'");
        string key = Assert.Single(tables.Bucket.Keys(StoreKeys.Log));
        StoredObject delayed = (await tables.Bucket.ReadAsync(key, default))!;
        await tables.Bucket.DeleteAsync(key, default);
        await _session.RunAsync($"ALTER TABLE {table} RENAME n TO m, DROP gone, ADD gone int");
        await tables.Service.Restores.RestoreAsync(
            new() { BackupFile = backup, Overwrites = restores, Patterns = [table] }, default);
        await tables.Bucket.PutAsync(key, delayed.Content, PutCondition.None, default);
        await tables.AssertBeforeAndAfterFlushAsync(table, $"FROM {table} ORDER BY 1", expected);
    }

    [Fact]
    public async Task A_file_is_imported_completely_or_not_at_all()
    {
        await _session.RunAsync(
            "CREATE TABLE loaded (id serial PRIMARY KEY, \"timestamp\" varchar(4) DEFAULT 'none', payload json)");
        await ImportAsync("id,timestamp,payload\n5,007,[1]\n6,,[2]\n");
        await ImportAsync("""{"payload":{"a":3}}""");
        await using FileStream parquet = await tables.ExportParquetAsync("SELECT '[4]' AS payload");
        await ImportAsync(parquet);
        foreach (string bad in (string[])
        [
            "id,timestamp\n20,a\n21,longer\n", "id,more\n20,a\n", "id,payload\n20,{\n", """[{}, {"id":9}]""",
        ])
        {
            await Assert.ThrowsAsync<TableException>(() => ImportAsync(bad));
        }

        Assert.Equal(
            """5,007,[1] 6,,[2] 7,none,{"a":3} 8,none,[4]""",
            await tables.ReadAsync("SELECT id, \"timestamp\", payload::VARCHAR FROM loaded ORDER BY id"));
    }

    [Theory]
    [InlineData("date")]
    [InlineData("timestamptz")]
    public async Task Retention_removes_only_old_rows_and_follows_a_renamed_column(string type)
    {
        string table = $"aging_{type}";
        await _session.RunAsync(
            $"CREATE TABLE {table} (n int, seen {type}) WITH (retention_days = 2)",
            $"INSERT INTO {table} VALUES (1, '2001-01-01'), (2, NULL), (3, now() - interval '1 day'), (4, now())",
            $"INSERT INTO {table} VALUES (5, '2001-01-01')",
            $"INSERT INTO {table} VALUES (6, NULL)",
            $"ALTER TABLE {table} RENAME seen TO visited, ADD seen date",
            $"DELETE FROM {table} WHERE n = 4");
        await _session.RefuseAsync($"ALTER TABLE {table} DROP visited", SqlCondition.NotSupported);
        await _session.RefuseAsync(
            "CREATE TABLE unclear (a date, b date) WITH (retention_days = 1)", SqlCondition.InvalidParameterValue);
        TableCore core = new(Parts);
        TableState state = await core.Names.ReadAsync(TableName.Parse(table), default);
        state = await new Retention(core).RunAsync(state, long.MaxValue, default);
        Assert.Equal("2 3 6", await tables.ReadAsync($"SELECT n FROM {table} ORDER BY n"));
        Assert.Same(state, await new Retention(core).RunAsync(state, long.MaxValue, default));
    }

    [Fact]
    public async Task Beside_an_older_node_only_imports_are_allowed()
    {
        await _session.RunAsync("CREATE TABLE mixed (seen date)");
        await using TableService node = new(Parts with { AllowFullExactTablesAsync = (_, _) => new("Upgrade.") });
        foreach (Func<Task> call in (Func<Task>[])
        [
            () => node.Writes.WriteAsync("mixed", [Row("")], null, default),
            () => AlterAsync("ALTER seen SET DEFAULT now()"),
            () => AlterAsync("SET (retention_days = 1, retention_column = 'seen')"),
        ])
        {
            Assert.Equal("Upgrade.", (await Assert.ThrowsAsync<TableException>(call)).Message);
        }

        await node.Loads.LoadAsync("mixed", [], AsyncEnumerable.Repeat(Row(""), 1), default);
        Assert.Equal("{'seen':null}", await tables.AskAsync("FROM mixed"));

        Task AlterAsync(string change) =>
            node.Queries.QueryAsync(new($"ALTER TABLE mixed {change}", TableAccess.Full), default);
    }

    private static RowInput Row(string members, string? id = null) =>
        new(id, null, Encoding.UTF8.GetBytes($"{{{members.Replace('\'', '"')}}}"));

    private Task<WriteReceipt> WriteAsync(string table, params string[] rows) =>
        tables.Service.Writes.WriteAsync(table, [.. rows.Select(members => Row(members))], null, default);

    private async Task ImportAsync(string text)
    {
        await using FileStream file = await tables.Engine.OpenTemporaryAsync();
        await file.WriteAsync(Encoding.UTF8.GetBytes(text));
        await ImportAsync(file);
    }

    private Task<ImportReport> ImportAsync(FileStream file) =>
        new FileImport(tables.Service, tables.Engine).LoadAsync("loaded", file, null, new(), default);
}

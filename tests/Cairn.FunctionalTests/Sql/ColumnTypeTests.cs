using Cairn.Tables;
using Cairn.Tables.Writing;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>The type names that tools generate.</summary>
public sealed class ColumnTypeTests(SqlTables tables) : IClassFixture<SqlTables>
{
    private readonly PostgresDialect _session = new(tables);

    [Fact]
    public async Task The_usual_types_store_their_values()
    {
        (string Type, string Value, string Shown)[] columns =
        [
            ("FLOAT(53)", "'0.1234567890123'", "0.1234567890123"),
            ("FLOAT", "'0.1234567890123'", "0.1234567890123"),
            ("float (24)", "0.5", "0.5"),
            ("TIMESTAMP(6) WITH TIME ZONE", "'2024-01-02 03:04:05.123456+01'", "2024-01-02T02:04:05.123456Z"),
            ("timestamp(3) without time zone", "'2024-01-02 03:04:05.1235'", "2024-01-02T03:04:05.124"),
            ("timestamptz(0)", "'1999-01-02 03:04:05.5+00'", "1999-01-02T03:04:05Z"),
            ("TIME", "'23:59:59.999999'", "23:59:59.999999"),
            ("time(1) without time zone", "'01:02:03.25'", "01:02:03.3"),
            ("JSONB", "'{\"a\": [1]}'", "{\"a\": [1]}"),
            ("character varying(3)", "'\u00e4\u00f6\u00fc  '", "\u00e4\u00f6\u00fc"),
            ("CHAR(2)", "'ab'", "ab"),
            ("int2", "-32768", "-32768"),
            ("NUMERIC", "'12345678901234567890123456789.123456789'", "12345678901234567890123456789.123456789"),
            ("numeric", "1.5 * 1.00000000", "1.500000000"),
            ("numeric(5)", "12345", "12345"),
            ("int8[]", "ARRAY[1, NULL]", "[1,null]"),
            ("VARCHAR(255) ARRAY", "ARRAY['a,b']", "[\"a,b\"]"),
        ];
        await _session.RunAsync(
            $"CREATE TABLE usual ({string.Join(", ", columns.Select((column, index) => $"c{index} {column.Type}"))})",
            $"INSERT INTO usual VALUES ({string.Join(", ", columns.Select(column => column.Value))})",
            "UPDATE usual SET c0 = c0",
            "CREATE TABLE usual_copy AS SELECT * FROM usual");
        string expected = string.Join(',', columns.Select(column => column.Shown));
        Assert.Equal(expected, await tables.ReadAsync("FROM usual"));
        Assert.Equal(expected, await tables.ReadAsync("FROM usual_copy"));
        Assert.Equal("JSON", await tables.ReadAsync("SELECT typeof(c8) FROM usual_copy"));
        Assert.Equal(2, _session.Warnings.Distinct().Count());
    }

    [Theory]
    [InlineData("s", "'abcd'", SqlCondition.StringTooLong)]
    [InlineData("i", "32768", SqlCondition.NumericOutOfRange)]
    [InlineData("j", "'{'", SqlCondition.InvalidText)]
    [InlineData("n", "0.0000000001", SqlCondition.NotSupported)]
    [InlineData("n", "'1e-10'", SqlCondition.NotSupported)]
    public async Task A_value_that_does_not_fit_the_declared_type_is_refused(
        string column, string value, SqlCondition condition)
    {
        await _session.RunAsync("CREATE TABLE IF NOT EXISTS narrow (s varchar(3), i smallint, j json, n numeric)");
        await _session.RefuseAsync($"INSERT INTO narrow ({column}) VALUES ({value})", condition);
        await _session.RefuseAsync($"INSERT INTO narrow ({column}) SELECT {value}", condition);
        Assert.Equal("", await tables.ReadAsync("FROM narrow"));
    }

    [Theory]
    [InlineData("interval")]
    [InlineData("time with time zone")]
    [InlineData("timestamp(9)")]
    [InlineData("float(54)")]
    [InlineData("numeric(39, 2)")]
    [InlineData("numeric[]")]
    [InlineData("int[][]")]
    [InlineData("serial")]
    [InlineData("int DEFAULT random()")]
    [InlineData("int UNIQUE")]
    public async Task A_type_that_cannot_be_stored_is_refused_before_anything_changes(string type)
    {
        await _session.RunAsync("CREATE TABLE IF NOT EXISTS kept (a int)");
        await _session.RefuseAsync($"CREATE TABLE unstored (c {type})", SqlCondition.NotSupported);
        await _session.RefuseAsync($"ALTER TABLE kept ADD b int, ADD c {type}", SqlCondition.NotSupported);
        await tables.RefuseAsync("FROM unstored", TableError.NotFound);
        Assert.Equal(["a"], await _session.ListColumnsAsync("kept"));
    }

    [Fact]
    public async Task A_declared_type_can_be_widened_but_not_narrowed()
    {
        await _session.RunAsync("CREATE TABLE grown (s varchar(1), i smallint)", "ALTER TABLE grown ADD t text");
        await _session.RefuseAsync("ALTER TABLE grown ALTER t TYPE varchar(9)", SqlCondition.NotSupported);
        await _session.RefuseAsync("ALTER TABLE grown ALTER t TYPE json", SqlCondition.NotSupported);
        await _session.RunAsync(
            "ALTER TABLE grown ALTER s TYPE varchar(2), ALTER i TYPE int, RENAME s TO u",
            "INSERT INTO grown VALUES ('ab', 40000)");
        await _session.RefuseAsync("UPDATE grown SET u = 'abc'", SqlCondition.StringTooLong);
    }

    [Fact]
    public async Task Times_and_lists_can_be_written_through_the_row_API()
    {
        await tables.RunAsync("CREATE TABLE streamed (t time, n int[], d date[])");
        WriteReceipt receipt = await tables.WriteAsync(
            "streamed", "a - {'t':'01:02:03.5','n':[1,null],'d':['2024-01-02']}",
            "b - {'t':'25:00:00','n':[1.5],'d':[[]]}");
        Assert.Equal(1, Assert.Single(receipt.Misfits).Index);
        const string Expected = "{'t':'01:02:03.5','n':[1,null],'d':['2024-01-02']} {'t':null,'n':null,'d':null}";
        await tables.AssertBeforeAndAfterFlushAsync("streamed", "SELECT t, n, d FROM streamed ORDER BY id", Expected);
        await tables.Service.Changes.UpdateAsync(
            "streamed", new("a", null, """{"other":1}"""u8.ToArray()), true, default);
        Assert.Equal(Expected, await tables.AskAsync("SELECT t, n, d FROM streamed ORDER BY id"));
    }
}

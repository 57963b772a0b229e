using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.Schemas;
using Cairn.Tables.Writing;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>A value reads the same from the log and from a file, and none is dropped.</summary>
public sealed class ValueTests(SqlTables tables) : IClassFixture<SqlTables>
{
    [Fact]
    public async Task Types_are_chosen_over_all_values_of_a_column()
    {
        await tables.WriteAsync(
            "chosen",
            "a 2024-01-18T10:30:00.25+01:00 {'N':1,'big':9007199254740993,'mixed':1.10,'Größe €':'é\\n','tags':{'k':[1,\n2]},'id':true}",
            "b 1969-12-31T23:59:59Z {'n':2.5,'big':1,'mixed':'x','huge':123456789012345678901234567890,'none':null}");
        await tables.AssertBeforeAndAfterFlushAsync(
            "chosen",
            "select * exclude (tags), tags->>'$.k[1]' as tag from chosen order by id",
            "{'id':'a','timestamp':'2024-01-18T09:30:00.25Z','n':1,'big':9007199254740993,'mixed':'1.10','größe__':'é\\n','id_2':true,"
            + "'huge':null,'tag':'2'} {'id':'b','timestamp':'1969-12-31T23:59:59Z','n':2.5,'big':1,'mixed':'x','größe__':null,"
            + "'id_2':null,'huge':'123456789012345678901234567890','tag':null}");
        Assert.Equal(2, (await tables.Service.Definitions.DescribeAsync("chosen", default)).Statistics.Files);
    }

    [Theory]
    [InlineData("int", "3.0", "3", "2147483648")]
    [InlineData("long", "-9223372036854775808", "-9223372036854775808", "0.5")]
    [InlineData("float", "0.1", "0.1", "1e39")]
    [InlineData("double", "'-Infinity'", "'-Infinity'", "9007199254740993")]
    [InlineData("decimal(38,2)", "123456789012345678901234567890123456.78", "123456789012345678901234567890123456.78", "0.001")]
    [InlineData("decimal(2,2)", "'-5e-1'", "-0.50", "1")]
    [InlineData("boolean", "false", "false", "0")]
    [InlineData("date", "'0001-01-01'", "'0001-01-01'", "'2023-02-29'")]
    [InlineData("timestamp", "'2024-01-18 10:30:00.123456789'", "'2024-01-18T10:30:00.123456'", "17")]
    [InlineData("timestamptz", "'2024-01-18T00:00:00-02:00'", "'2024-01-18T02:00:00Z'", "'noon'")]
    [InlineData("uuid", "'0192B1C2-0000-7000-8000-00000000000A'", "'0192b1c2-0000-7000-8000-00000000000a'", "'x'")]
    [InlineData("binary", "'AP8='", "'AP8='", "'*'")]
    public async Task A_declared_column_keeps_what_fits_and_sets_the_rest_aside(string type, string given, string read, string misfit)
    {
        string table = "t" + ColumnName.Clean(type);
        await tables.Service.Definitions.CreateAsync(table, new(), [new("v", type)], false, default);
        WriteReceipt receipt = await tables.WriteAsync(table, $"a - {{'v':{given}}}", $"b - {{'v':{misfit}}}");
        Assert.Equal(1, Assert.Single(receipt.Misfits).Index);
        await tables.AssertBeforeAndAfterFlushAsync(
            table,
            $"select v, _rest from {table} order by id",
            $"{{'v':{read},'_rest':null}} {{'v':null,'_rest':'{{\\'v\\':{misfit.Replace("'", "\\'", StringComparison.Ordinal)}}}'}}");
    }

    [Fact]
    public async Task Rows_that_the_worker_could_not_read_are_refused_by_their_index()
    {
        await tables.Service.Definitions.CreateAsync("strict", new() { RejectsMisfits = true }, [new("v", "int")], false, default);
        WriteReceipt receipt = await tables.WriteAsync(
            "strict", "a - {'v':'x'}", "b - {'t':['\\ud800']}", "c - [1]", "d - {'v':1} 2", "e - {'v':1,'t':'\\u0000'}", "f\t - {}");
        Assert.Equal([0, 1, 2, 3, 5], receipt.Refused.Select(problem => problem.Index));
        await tables.AssertBeforeAndAfterFlushAsync("strict", "select id, t from strict", "{'id':'e','t':'\\u0000'}");
    }

    [Fact]
    public async Task Odd_keys_and_long_numbers_in_objects_are_kept()
    {
        await tables.WriteAsync("odd", "a - {'ΟΔΟΣ':1,'οδος':2,'__duckdb_field_id':3,'o':{ 'k \\' ':[0.12345678901234567890123] }}");
        await tables.AssertBeforeAndAfterFlushAsync(
            "odd",
            "select * exclude (id, timestamp) from odd",
            "{'οδοσ':1,'οδος':2,'__duckdb_field_id_2':3,'o':'{\\'k \\\\\\' \\':[0.12345678901234567890123]}'}");
    }

    [Fact]
    public async Task The_widest_table_is_folded_in_pieces_that_fit_the_memory()
    {
        string[] rows = [.. Enumerable.Range(0, TableLimits.BatchRows).Select(row => $"r 2024-01-01 {{'c{row % 1005}':'v'}}")];
        await tables.WriteAsync("widest", rows);
        await tables.WriteAsync("widest", rows[..10]);
        await tables.Service.FlushAsync("widest", default);
        Assert.Equal("{'n':11,'r':63}", await tables.AskAsync("select count(c0) n, count(_rest) r from widest"));
        Assert.Equal(2, (await tables.Service.Definitions.DescribeAsync("widest", default)).Statistics.Files);
    }

    [Fact]
    public async Task Columns_change_without_rewriting_files_and_old_snapshots_keep_theirs()
    {
        await tables.Service.Definitions.CreateAsync("changing", new(), [new("a", "int"), new("b", "string")], false, default);
        await tables.WriteAsync("changing", "one 2024-01-01 {'a':1,'b':'old'}");
        await tables.Service.Definitions.AlterAsync(
            "changing", [new("widen", "a", "long"), new("drop", "b"), new("rename", "a", NewName: "b"), new("add", "a", "string")],
                default);
        await tables.WriteAsync("changing", "two 2024-01-01 {'b':5000000000,'a':'new'}");
        await tables.AssertBeforeAndAfterFlushAsync(
            "changing", "select b, a from changing order by b", "{'b':1,'a':null} {'b':5000000000,'a':'new'}");
        SnapshotDescription first = (await tables.Service.Definitions.DescribeAsync("changing", default)).Snapshots[0];
        Assert.Equal(
            "{'a':1,'b':'old','now':2}",
            await tables.AskAsync(
                $"select changing.a, b, (select count(*) from changing) as now from changing at (version => {first.Id})"));
        Assert.Equal("{'b':'old'}", await tables.AskAsync($"select b from changing at (timestamp => '{first.Time:O}')"));
    }

    [Fact]
    public async Task Parameters_are_values_and_never_sql()
    {
        await tables.WriteAsync("asked", "a 2024-01-01T10:00:00Z {'n':1}", "b 2024-01-02T10:00:00Z {'n':2}");
        await tables.Service.FlushAsync("asked", default);
        Assert.Equal(
            "{'id':'b','said':''; --','none':null,'half':0.5}",
            await tables.AskAsync(
                "select id, $3 as said, $4 as none, $5 as half from asked where timestamp >= $1 and n = $2;", "2024-01-02", 2, "'; --",
                    null, 0.5));
        await Assert.ThrowsAsync<TableException>(() => tables.AskAsync("select $1, $2", 1));
    }

    [Fact]
    public async Task A_text_in_csv_is_no_formula_and_parquet_comes_back_as_it_went()
    {
        const string Sql = "select '=1+1' as \"@a\", '-5' as b, 'x,\"y' as c, '' as d, null as e, [1.5] as f, interval 1 day as g";
        using QueryOutput csv = await tables.Service.Queries.ExportAsync(new(Sql, TableAccess.Full), ResultFormat.Csv, default);
        Assert.Equal("'@a,b,c,d,e,f,g\n'=1+1,-5,\"x,\"\"y\",\"\",,[1.5],1 day\n", await new StreamReader(csv.Content).ReadToEndAsync());
        await using FileStream file = await tables.ExportParquetAsync(Sql);
        ParquetUpload parquet = await tables.Engine.DescribeParquetAsync(file.Name, default);
        using QueryOutput rows = await tables.Engine.ReadParquetAsync(parquet, parquet.Rows, default);
        Assert.Equal(await tables.AskAsync(Sql) + "\n", (await new StreamReader(rows.Content).ReadToEndAsync()).Replace('"', '\''));
    }
}

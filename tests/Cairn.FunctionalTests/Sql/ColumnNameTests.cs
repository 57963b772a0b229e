using System.Text;
using System.Text.Json;
using Cairn.Import;
using Cairn.Import.Files;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.Rows;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>Column names that need quotes.</summary>
public sealed class ColumnNameTests(SqlTables tables) : IClassFixture<SqlTables>
{
    private static readonly string[] Names =
    [
        "Order Date", "e-mail", "a\"b", "it's", "a.b", "\u00c9t\u00e9 \ud83d\ude00", "x\\y", "line\nbreak", "$1 ?",
        "/* -- ;", "select", "*",
    ];

    private static readonly string[] Quoted = [.. Names.Select(SqlText.Name)];

    private readonly PostgresDialect _session = new(tables);

    [Fact]
    public async Task Any_name_works_in_every_statement()
    {
        string Each(Func<string, string> item, string separator = ", ") => string.Join(separator, Quoted.Select(item));
        await _session.RunAsync(
            $"CREATE TABLE odd ({Each(name => $"{name} int")})",
            $"INSERT INTO odd ({Each(name => name)}) VALUES ({Each(_ => "1")})",
            $"INSERT INTO odd VALUES ({Each(_ => "10")})",
            $"UPDATE odd SET {Each(name => $"{name} = {name} + 1")} WHERE {Each(name => $"{name} = 1", " AND ")}",
            "CREATE TABLE odd_copy AS SELECT * FROM odd",
            $"MERGE INTO odd t USING odd_copy s ON t.\"a.b\" = s.\"a.b\" WHEN MATCHED THEN UPDATE SET "
                + $"{Each(name => $"{name} = s.{name} * 2")}",
            "CREATE VIEW odd_view AS SELECT * FROM odd",
            "DELETE FROM odd WHERE \"a\"\"b\" = 20");
        Assert.Equal(Each(_ => "4", ","), await _session.ReadAsync("SELECT * FROM odd_view"));
        Assert.Equal(Names, await _session.ListColumnsAsync("odd_copy"));
        Assert.Equal(1, (await tables.Service.Queries.EstimateAsync(
            new("FROM odd WHERE \"Order Date\" = 1 AND \"a.b\" = 1", TableAccess.Full), default)).Files);
    }

    [Fact]
    public async Task Without_the_setting_the_names_of_earlier_releases_stay()
    {
        await tables.RunAsync(
            "CREATE TABLE cased (\"Name\" text, \"Order Date\" date)",
            "ALTER TABLE cased ADD \"City\" text, ADD \"Zip Code\" text",
            "CREATE TABLE cased_copy AS SELECT \"Order Date\" FROM cased");
        await _session.RunAsync("ALTER TABLE cased ADD \"Country\" text, ADD Region text");
        Assert.Equal(
            ["name", "Order Date", "id", "timestamp", "city", "Zip Code", "Country", "region"],
            await _session.ListColumnsAsync("cased"));
        Assert.Equal(["order_date", "id", "timestamp"], await _session.ListColumnsAsync("cased_copy"));
        await _session.RefuseAsync("ALTER TABLE cased ADD \"NAME\" text", SqlCondition.DuplicateColumn);
        await _session.RefuseAsync("CREATE TABLE twice (a int, \"A\" int)", SqlCondition.DuplicateColumn);
    }

    [Fact]
    public async Task The_row_API_finds_a_column_by_its_name_or_its_cleaned_name()
    {
        await tables.RunAsync($"CREATE TABLE fed ({string.Join(", ", Quoted.Select(name => $"{name} double"))})");
        byte[] payload = JsonSerializer.SerializeToUtf8Bytes(Names.ToDictionary(name => name, _ => 1));
        await tables.Service.Writes.WriteAsync("fed", [new RowInput("a", null, payload)], null, default);
        const string Select = "SELECT * EXCLUDE (id, \"timestamp\") FROM fed";
        Assert.Equal(string.Join(',', Names.Select(_ => 1)), await tables.ReadAsync(Select));
        await tables.Service.Changes.UpdateAsync(
            "fed", new("a", null, """{"order_date":2,"E-Mail":3}"""u8.ToArray()), true, default);
        Assert.Equal(
            string.Join(',', Names.Skip(2).Select(_ => 1).Prepend(3).Prepend(2)), await tables.ReadAsync(Select));
    }

    [Fact]
    public async Task An_import_fills_the_columns_that_its_header_names()
    {
        await tables.RunAsync("CREATE TABLE imported (\"Zip Code\" text, \"Order Date\" date)");
        await using FileStream file = await tables.Engine.OpenTemporaryAsync();
        await file.WriteAsync(Encoding.UTF8.GetBytes("Zip Code,Order Date\n1.50,2024-01-02\n"));
        await new FileImport(tables.Service, tables.Engine)
            .LoadAsync("imported", file, null, new ImportOptions(), default);
        Assert.Equal(
            "{'Zip Code':'1.50','Order Date':'2024-01-02'}",
            await tables.AskAsync("SELECT * EXCLUDE (id, \"timestamp\") FROM imported"));
    }
}

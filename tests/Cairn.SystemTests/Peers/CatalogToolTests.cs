using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Peers;

/// <summary>Runs the real tools that explore the system catalogs. Each script says at its top what it checks.</summary>
[Trait("suite", "interop")]
[Collection(AloneGroup.Name)]
public sealed class CatalogToolTests
{
    [Theory]
    [InlineData("odbc.py")]
    [InlineData("postgres_fdw.py")]
    [InlineData("sequelize.py")]
    [InlineData("superset_chart.py")]
    public async Task A_tool_discovers_and_queries_tables(string script) =>
        Assert.Equal("ok", (await AnalystScript.RunAsync(script)).Trim());
}

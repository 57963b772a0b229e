using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Peers;

[Trait("suite", "interop")]
[Collection(AloneGroup.Name)]
public sealed class StatementComparisonTests
{
    [Fact]
    public async Task Statements_agree_with_PostgreSQL_or_are_refused_by_name() =>
        Assert.Equal("ok", (await AnalystScript.RunAsync("sql_statements.py")).Trim());

    [Fact]
    public async Task Three_runs_of_dbt_give_the_rows_of_PostgreSQL() =>
        Assert.Equal("ok", (await AnalystScript.RunAsync("dbt_runs.py")).Trim());
}

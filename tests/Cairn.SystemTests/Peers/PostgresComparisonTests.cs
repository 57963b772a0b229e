using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Peers;

[Trait("suite", "interop")]
[Collection(AloneGroup.Name)]
public sealed class PostgresComparisonTests
{
    [Fact]
    public async Task Random_expressions_and_statements_agree_with_PostgreSQL() => Assert.Contains(
        "equal results", await AnalystScript.RunAsync("sql_differential.py"), StringComparison.Ordinal);

    [Fact]
    public async Task JSON_and_to_date_agree_with_PostgreSQL() => Assert.Contains(
        " 0 different", await AnalystScript.RunAsync("sql_json.py"), StringComparison.Ordinal);

    [Fact]
    public async Task Names_and_clauses_of_queries_mean_the_same_as_in_PostgreSQL() => Assert.Contains(
        " 0 different", await AnalystScript.RunAsync("sql_clauses.py"), StringComparison.Ordinal);
}

using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Peers;

[Trait("suite", "interop")]
[Collection(AloneGroup.Name)]
public sealed class PostgresComparisonTests
{
    [Fact]
    public async Task Random_expressions_and_statements_agree_with_PostgreSQL() => Assert.Contains(
        "equal results", await AnalystScript.RunAsync("sql_differential.py"), StringComparison.Ordinal);
}

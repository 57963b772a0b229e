using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Peers;

[Trait("suite", "interop")]
[Collection(AloneGroup.Name)]
public sealed class PlanComparisonTests
{
    [Fact]
    public async Task Random_statements_agree_without_the_optimizer_and_on_PostgreSQL() => Assert.Contains(
        "equal results",
        await PeerScript.RunWithAsync(InstalledPrograms.PostgresPython, "sql_plans.py", "--cases", "500"),
        StringComparison.Ordinal);
}

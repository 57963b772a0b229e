using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Peers;

/// <summary>The first cases of <see cref="PostgresComparisonTests"/>, for every change.</summary>
[Collection(AloneGroup.Name)]
[Trait("suite", "system")]
public sealed class ShortPostgresComparisonTests
{
    [Fact]
    public async Task Random_expressions_and_statements_agree_with_PostgreSQL() => Assert.Contains(
        "equal results",
        await PeerScript.RunWithAsync(
            InstalledPrograms.PostgresPython, "sql_differential.py", "--cases", "2000", "--sequences", "700"),
        StringComparison.Ordinal);
}

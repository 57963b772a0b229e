using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Peers;

/// <summary>Compares the literals, parameters and results of all column types with those of a real PostgreSQL.</summary>
[Trait("suite", "interop")]
[Collection(AloneGroup.Name)]
public sealed class SqlValueTests
{
    [Fact]
    public async Task Random_statements_give_the_values_and_error_codes_of_PostgreSQL() =>
        Assert.Contains(" 0 differ ", await AnalystScript.RunAsync("sql_values.py", "5000", "1"));
}

using System.Text.Json;
using Cairn.Tables;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

public sealed class ParameterTests(SqlTables tables) : IClassFixture<SqlTables>
{
    [Theory]
    [InlineData("select $1", "12345678901234567.89", "12345678901234567.89")]
    [InlineData("select ? + 1", "18446744073709551617", "18446744073709551618")]
    [InlineData("select amount + ?1 from numbers", "0.01", "12345678901234567.90")]
    [InlineData("select count(*) from numbers where amount = $1", "12345678901234567.88", "0")]
    [InlineData("select count(*) from numbers where n > $1", "1.5", "1")]
    [InlineData("select count(*) from numbers where ratio = $1", "0.30000000000000004", "1")]
    [InlineData("select count(amount) from numbers where ratio = $1::double", "0.30000000000000004", "1")]
    [InlineData("select typeof($1), '$1'", "1e300", "DOUBLE,$1")]
    [InlineData("select count(amount) from numbers where ratio = $1", "0.30000000000000004", "1")]
    [InlineData("select count(*) from numbers where amount > $1", "0.30000000000000004", "1")]
    [InlineData("select count(*) from numbers where amount > $1", "1e-30", "1")]
    [InlineData("select count(*) from numbers where amount < $1", "1e300", "1")]
    [InlineData("select amount::decimal(38, 18) * $1 > 0 from numbers", "0.30000000000000004", "True")]
    [InlineData("select amount::decimal(38, 18) * $1 > 0 from numbers", "0.123456789", "True")]
    [InlineData("select ? + $1", "0.25", "0.5")]
    [InlineData("select round(ratio, $1) from numbers", "2.0", "0.3")]
    [InlineData("select quantile_cont(n, $1) from numbers", "0.5", "2")]
    [InlineData("select n from numbers limit $1", "1.0", "2")]
    [InlineData("select $1", "0.1234567890123456789012345678901234567891", "0.12345678901234568")]
    [InlineData("select $1", "1e400", null)]
    [InlineData("select $1", "1e-400", null)]
    public async Task A_number_gets_a_type_that_suits_its_use(string sql, string number, string? expected)
    {
        await tables.RunAsync("create table if not exists numbers as select 2 n, 12345678901234567.89 amount, 0.1e0 + 0.2e0 ratio");
        Task<string> result = tables.ReadAsync(sql, JsonElement.Parse(number));
        if (expected is null)
        {
            Assert.Contains("outside the range", (await Assert.ThrowsAsync<TableException>(() => result)).Message);
        }
        else
        {
            Assert.Equal(expected, await result);
        }
    }

    [Fact]
    public async Task A_column_without_an_alias_is_named_after_the_expression_that_the_caller_wrote() => Assert.Equal(
        "{'$1':0.5,'(i + $1)':1.5} {'$1':0.5,'(i + $1)':0.5}",
        await tables.AskAsync("select $1, i + $1 from range(2) r(i) order by i desc -- end", 0.5));

    [Fact]
    public async Task A_number_reaches_a_column_exactly_through_a_query_or_an_expression()
    {
        await tables.RunAsync("create table sums (d decimal(38, 18), f double)");
        await tables.AskAsync("insert into sums select $1, $2", 1234.56, 0.1);
        await tables.AskAsync("update sums set d = d + $1", 12345678901234567.000000001m);
        Assert.Equal("12345678901235801.560000001000000000,0.1", await tables.ReadAsync("select d, f from sums"));
    }
}

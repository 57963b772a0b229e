using Cairn.Tables;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>The expected values are those of PostgreSQL 16, and of its manual where its function right overflows.</summary>
public sealed class IntegerLimitTests(SqlTables tables) : IClassFixture<SqlTables>
{
    [Theory]
    [InlineData("right(s, low)", "")]
    [InlineData("right('abc', -2147483648)", "")]
    [InlineData("right('äbc', low)", "")]
    [InlineData("right(s, high)", "abc")]
    [InlineData("left(s, low)", "")]
    [InlineData("substr(s, low)", "abc")]
    [InlineData("substr(s, 2, high)", "bc")]
    [InlineData("repeat(s, low)", "")]
    [InlineData("lpad(s, low)", "")]
    [InlineData("rpad(s, high, '')", "abc")]
    [InlineData("split_part(s, 'b', low)", "")]
    public async Task A_text_function_accepts_the_smallest_and_the_largest_integer(string call, string text) =>
        Assert.Equal($"[{text}]", await new PostgresDialect(tables).ReadAsync(Select($"'[' || {call} || ']'")));

    [Theory]
    [InlineData("repeat(s, high)")]
    [InlineData("lpad(s, high)")]
    public Task A_text_that_would_be_too_long_is_refused(string call) =>
        new PostgresDialect(tables).RefuseAsync(Select(call), SqlCondition.LimitExceeded);

    private static string Select(string expression) =>
        $"SELECT {expression} FROM (VALUES ('abc', -2147483648, 2147483647)) t(s, low, high)";
}

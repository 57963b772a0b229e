using Cairn.Tables.Catalog;
using Cairn.Tables.Engine;
using Cairn.Tables.Queries;
using Xunit;

namespace Cairn.UnitTests.Tables;

public sealed class ViewBodyTests
{
    private const string OldName = "((a AND j) ->> 0)";
    private const string Query = "SELECT a AND (j->>0) FROM t";

    [Theory]
    [InlineData(OldName, Query)]
    [InlineData("x", $"""SELECT body."{OldName}" AS "x" FROM ({Query}) AS body""")]
    public void A_column_that_was_named_after_another_grouping_is_found_by_position(string column, string sql)
    {
        ViewMetadata view = new(sql, [new(column, "VARCHAR")], []);
        Statement body = new(sql, [], ["a", "j"], IsRepeatable: true) { Edits = new() };
        Assert.Contains($"AS body(\"{OldName}\")", ViewBody.Select(view, body, sql));
        Assert.DoesNotContain("AS body(", ViewBody.Select(view, body with { Columns = null }, sql));
    }
}

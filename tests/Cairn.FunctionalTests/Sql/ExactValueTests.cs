using System.Globalization;
using System.Text.Json;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Queries;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>In DuckDB's dialect, a literal or a parameter keeps its value, or the statement fails or warns.</summary>
public sealed class ExactValueTests(SqlTables tables) : IClassFixture<SqlTables>
{
    private const string Goods = """
        SELECT k::INTEGER k, price::DECIMAL(10,2) price, qty::INTEGER qty, sold::DATE sold, weight::FLOAT weight, label
        FROM (VALUES (1, 1.23, 1, '2024-01-01', 0.1, '1.234'), (2, 9, 6, '2024-01-02', 16777216, '6')) v(k, price, qty, sold, weight, label)
        """;

    [Theory]
    [InlineData("price = {0}", "1.234", "")]
    [InlineData("price = {0}", "1.230", "1")]
    [InlineData("price = {0}", "123e-2", "1")]
    [InlineData("price = {0}", "1.2300000000000000000000000000001", "")]
    [InlineData("{0} > price", "1.234", "1")]
    [InlineData("price <> {0}", "1.225", "1 2")]
    [InlineData("price IS NOT DISTINCT FROM {0}", "1.234", "")]
    [InlineData("price IN ({0}, '9')", "1.234", "2")]
    [InlineData("price BETWEEN {0} AND '9'", "1.234", "2")]
    [InlineData("CASE price WHEN {0} THEN true END", "1.234", "")]
    [InlineData("nullif(price, {0}) IS NULL", "1.234", "")]
    [InlineData("greatest(price, {0}) = 1.234", "1.234", "1")]
    [InlineData("price * 2 = {0} OR 'é' = label", "2.464", "")]
    [InlineData("{0} IN (SELECT price FROM goods)", "1.234", "")]
    [InlineData("EXISTS (FROM goods o WHERE o.k = goods.k AND o.price = {0})", "1.234", "")]
    [InlineData("price = CAST({0} AS DECIMAL(10,2))", "1.234", "1")]
    [InlineData("label = {0} AND price < {0}", "1.234", "1")]
    [InlineData("qty = {0}", "5.6", "")]
    [InlineData("qty > {0}", "5.6", "2")]
    [InlineData("qty = {0}", "6.0", "2")]
    [InlineData("weight = {0}", "0.1", "1")]
    [InlineData("weight = {0}", "0.100000002", "")]
    [InlineData("sold >= {0}", "2024-01-01 10:00:00", "2")]
    [InlineData("sold = {0}", "2024-01-01T00:00:00Z", "1")]
    [InlineData("sold < {0}", "2024-01-02T01:00:00+02:00", "1")]
    [InlineData("sold > {0}", "2024-01-01 BC", "1 2")]
    public async Task A_text_is_compared_by_its_exact_value(string condition, string text, string expected)
    {
        await CreateGoodsAsync();
        string Select(string value) => $"SELECT k FROM goods WHERE {condition.Replace("{0}", value)} ORDER BY k";
        Assert.Equal(expected, await tables.ReadAsync(Select($"'{text}'")));
        Assert.Equal(expected, await tables.ReadAsync(Select("$1"), text));
    }

    [Theory]
    [InlineData("SELECT count(*) FROM goods WHERE weight = 16777217", "0")]
    [InlineData("SELECT count(*) FROM goods WHERE weight = 0.1", "1")]
    [InlineData("SELECT price = '1.234', count(*) FROM goods GROUP BY price = '1.234'", "False,2")]
    [InlineData("SELECT count_if(price = '1.234') a, count_if(price = '1.234') b FROM goods", "0,0")]
    [InlineData("SELECT count(*) FROM goods a JOIN (VALUES ('6'), ('1.0')) b(n) ON a.qty = b.n", "2")]
    [InlineData("SELECT '1.2E-7'::DECIMAL(8,8), '5E-10'::DECIMAL(20,8), 1.2E-7::DECIMAL(20,8)", "0.00000012,0.00000000,0.00000012")]
    [InlineData("SELECT 1.23456789012345678901234e5, 1e22::DECIMAL(38,0)", "123456.789012345678901234,10000000000000000000000")]
    [InlineData("SELECT 0.1e0::DECIMAL(30,25), 1.005e0::DECIMAL(9,2), 0.1::FLOAT::DECIMAL(12,10)",
        "0.1000000000000000000000000,1.01,0.1000000000")]
    [InlineData("SELECT TRY_CAST(x AS DECIMAL(4,1)) FROM (VALUES (1e9), (NULL), ('nan'), (-2.25e0)) v(x)", "   -2.3")]
    [InlineData("SELECT '2024-01-01 00:00:00.123456789'::TIMESTAMP_NS", "2024-01-01T00:00:00.123456789")]
    public async Task A_number_keeps_its_digits(string sql, string expected)
    {
        await CreateGoodsAsync();
        Assert.Equal(expected, await tables.ReadAsync(sql));
    }

    [Theory]
    [InlineData("FROM goods a JOIN goods b ON a.price = b.label", "would be rounded")]
    [InlineData("FROM goods WHERE label = 1", "would be rounded")]
    [InlineData("FROM goods WHERE price = '1.234'::VARCHAR", "would be rounded")]
    [InlineData("SELECT '1e999'::DOUBLE", "out of range")]
    [InlineData("FROM goods WHERE price = '1e-50'", "at most 38 digits")]
    public async Task A_value_that_would_change_is_refused(string sql, string message)
    {
        await CreateGoodsAsync();
        Assert.Contains(message, await tables.RefuseAsync(sql));
    }

    [Theory]
    [InlineData("SELECT 1 FROM goods JOIN (SELECT label AS qty FROM goods) USING (qty)", "unequal values can match")]
    [InlineData("SELECT 1::DECIMAL(38,0) UNION ALL SELECT price FROM goods", "no type holds both")]
    [InlineData("SELECT 0.12345678901234567890123456789012345678901", "read as a DOUBLE")]
    [InlineData("FROM goods WHERE timestamp = '2024-01-01 00:00:00.1234567'", "six decimal places")]
    [InlineData("SELECT coalesce(a.price, 0.5) FROM goods a JOIN goods b ON a.qty = b.label::DECIMAL(9,0)", null)]
    public async Task Any_other_change_raises_a_warning(string sql, string? warning)
    {
        await CreateGoodsAsync();
        HashSet<string> warnings = [];
        await tables.Service.Queries.QueryAsync(new QueryRequest(sql, TableAccess.Full) { Warn = text => warnings.Add(text) }, default);
        Assert.Equal(warning is null ? 0 : 1, warnings.Count);
        Assert.All(warnings, text => Assert.Contains(warning!, text));
    }

    [Fact]
    public async Task Changes_views_and_objects_follow_the_same_rules()
    {
        await tables.RunAsync($"CREATE TABLE stock AS {Goods}", "CREATE VIEW cheap AS SELECT k FROM stock WHERE price < '1.234'");
        Assert.Equal("0", await tables.ReadAsync("DELETE FROM stock WHERE price = '1.234' OR qty = $1 OR k = $2", "5.6", 7));
        Assert.Equal("0", await tables.ReadAsync("UPDATE stock SET k = 0 WHERE qty IN ('0.6', '5.6')"));
        Assert.Equal("0", await tables.ReadAsync(
            "MERGE INTO stock USING (SELECT 1 n) s ON k = n AND price = '1.234' WHEN MATCHED THEN DELETE"));
        Assert.Equal("1", await tables.ReadAsync("FROM cheap"));
        await tables.RunAsync("INSERT INTO stock (k, label) SELECT 3, price = '1.234' FROM stock WHERE k = 1");
        Assert.Equal("false", await tables.ReadAsync("SELECT label FROM stock WHERE k = 3"));
        Assert.Equal("{'(qty = '5.6')':false}", await tables.AskAsync("SELECT qty = '5.6' FROM stock WHERE k = 2"));
        tables.Objects.Put("stock.csv", "k,qty\n1,6\n2,5\n");
        Assert.Equal("1", await tables.ReadAsync("SELECT k FROM 's3://lake/stock.csv' WHERE qty > '5.6'"));
    }

    [Fact]
    public async Task A_decimal_becomes_the_nearest_floating_point_number()
    {
        Random random = new(60);
        string Digits(int count) => string.Concat(Enumerable.Range(0, count).Select(_ => random.Next(10)));
        string[] numbers = [.. Enumerable.Range(0, 500)
            .Select(n => $"{(n % 2 == 0 ? "-" : "")}{Digits(random.Next(1, 12))}.{Digits(random.Next(1, 26))}")];
        string rows = string.Join(", ", numbers.Select((number, index) => $"({index}, {number}, {number})"));
        await tables.RunAsync("CREATE TABLE reals (k INTEGER, x DOUBLE, f REAL)", $"INSERT INTO reals VALUES {rows}");
        QueryPage page = await tables.Service.Queries.QueryAsync(new("FROM reals ORDER BY k", TableAccess.Full) { Limit = 500 }, default);
        Assert.Equal(
            numbers.Select(text => (double.Parse(text, CultureInfo.InvariantCulture), float.Parse(text, CultureInfo.InvariantCulture))),
            page.Rows.Select(row => JsonElement.Parse(row.Span))
                .Select(row => (row.GetProperty("x").GetDouble(), row.GetProperty("f").GetSingle())));
    }

    /// <summary>DuckDB has no code for most of these errors, so this test notices when the beginning of a message changes.</summary>
    [Theory]
    [InlineData(SqlCondition.UndefinedColumn, "SELECT z", "SELECT g.z FROM goods g", "FROM goods a JOIN goods b USING (z)")]
    [InlineData(SqlCondition.UndefinedColumn, "SELECT z AS z FROM goods", "SELECT z + 1 AS z FROM goods")]
    [InlineData(SqlCondition.UndefinedTable, "SELECT z.k FROM goods")]
    [InlineData(SqlCondition.AmbiguousColumn, "SELECT k FROM goods a, goods b")]
    [InlineData(SqlCondition.DuplicateAlias, "SELECT a.k FROM goods a, goods a")]
    [InlineData(SqlCondition.UndefinedFunction, "SELECT no_such(1)", "SELECT lower(1, 2)", "SELECT k > label FROM goods")]
    [InlineData(SqlCondition.UndefinedObject, "SELECT 1::no_such")]
    [InlineData(SqlCondition.DatatypeMismatch, "SELECT coalesce(k, label) FROM goods")]
    [InlineData(SqlCondition.GroupingError, "SELECT k, count(*) FROM goods", "FROM goods WHERE count(*) > 1", "SELECT sum(count(*))")]
    [InlineData(SqlCondition.WindowingError, "FROM goods WHERE row_number() OVER () > 1")]
    [InlineData(SqlCondition.SyntaxError, "SELECT FROM WHERE", "SELECT (SELECT 1, 2)", "SELECT 1 UNION SELECT 1, 2")]
    [InlineData(SqlCondition.InvalidColumnReference, "SELECT 1 ORDER BY 2", "FROM (SELECT 1) t(a, b)")]
    [InlineData(SqlCondition.InvalidRowCount, "SELECT 1 LIMIT -1")]
    [InlineData(SqlCondition.WrongObjectType, "SELECT lower('a') OVER ()")]
    [InlineData(SqlCondition.CannotCoerce, "SELECT sold::INTEGER FROM goods")]
    [InlineData(SqlCondition.NumericOutOfRange, "SELECT 2147483647 + 1", "SELECT 1e30::INT", "SELECT '99999999999'::INT", "SELECT acos(2)")]
    [InlineData(SqlCondition.NumericOutOfRange, "SELECT 123.4::DECIMAL(3,1)", "SELECT '123.4'::DECIMAL(3,1)", "SELECT 1e3::DECIMAL(3,1)")]
    [InlineData(SqlCondition.InvalidText, "SELECT 'x'::INT", "SELECT 'x'::UUID", "SELECT 'x'::JSON", "SELECT 'x'::DECIMAL(3,1)")]
    [InlineData(SqlCondition.InvalidDatetimeFormat, "SELECT 'x'::DATE", "SELECT 'x'::TIME", "SELECT 'x'::INTERVAL")]
    [InlineData(SqlCondition.InvalidDatetimeFormat, "SELECT strptime('x', '%Y')")]
    [InlineData(SqlCondition.DatetimeOverflow, "SELECT '2024-02-30'::DATE", "SELECT '25:00'::TIME", "SELECT make_date(2024, 13, 1)")]
    [InlineData(SqlCondition.InvalidParameterValue, "SELECT now() AT TIME ZONE 'Nowhere'", "SELECT date_trunc('age', now())")]
    [InlineData(SqlCondition.CardinalityViolation, "SELECT (SELECT k FROM goods)")]
    [InlineData(SqlCondition.InvalidRegularExpression, "SELECT regexp_matches('a', '(')")]
    [InlineData(SqlCondition.InvalidLogarithmArgument, "SELECT ln(0)")]
    [InlineData(SqlCondition.InvalidPowerArgument, "SELECT sqrt(-1)")]
    [InlineData(SqlCondition.InvalidEscapeSequence, "SELECT 'a' LIKE 'a' ESCAPE 'ab'")]
    [InlineData(SqlCondition.NotNullViolation, "UPDATE goods SET timestamp = NULL")]
    public async Task An_error_has_its_condition(SqlCondition condition, params string[] statements)
    {
        await CreateGoodsAsync();
        foreach (string sql in statements)
        {
            TableException failure = await Assert.ThrowsAsync<TableException>(() => tables.RunAsync(sql));
            Assert.True(failure.Condition == condition, $"{sql} gives {failure.Condition}: {failure.Message}");
        }
    }

    private Task CreateGoodsAsync() => tables.RunAsync($"CREATE TABLE IF NOT EXISTS goods AS {Goods}");
}

using Cairn.Import;
using Cairn.Import.Files;
using Cairn.Sql.Parquet;
using Cairn.Tables.Engine;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>Values that compare as equal stay apart in every Parquet file that Cairn writes.</summary>
public sealed class SignedZeroTests(SqlTables tables) : IClassFixture<SqlTables>
{
    // DuckDB uses a dictionary if at most a fifth of the values are distinct.
    private const string Zeros =
        "(SELECT n::INT n, ['-0', '0', '-1.5', NULL, 'NaN'][n % 5 + 1]::DOUBLE z FROM range(60) r(n))";

    private readonly string _table = $"t{Guid.NewGuid():N}";

    [Theory]
    [InlineData("DOUBLE", "z", "")]
    [InlineData("FLOAT", "z::FLOAT", "")]
    [InlineData("DOUBLE[]", "if(n > 0, [z, 1], NULL)", "")]
    [InlineData("DOUBLE", "z", "WITH (sort_by = 'v')")]
    [InlineData("FLOAT[]", "[z::FLOAT]", "WITH (sort_by = 'v')")]
    public async Task Changes_and_compactions_keep_the_sign_of_zero(string type, string value, string options)
    {
        string rows = $"SELECT n, {value} v FROM {Zeros}";
        string expected = await tables.ReadAsync($"SELECT n, v::VARCHAR FROM ({rows}) ORDER BY n");
        string stored = $"SELECT n, v::VARCHAR FROM {_table} ORDER BY n";
        await tables.RunAsync($"CREATE TABLE {_table} (n INT, v {type}) {options}");
        Assert.Equal(expected, await tables.ReadAsync($"INSERT INTO {_table} (n, v) {rows} RETURNING n, v::VARCHAR"));
        Assert.Equal(expected, await tables.ReadAsync(stored));

        await tables.RunAsync($"UPDATE {_table} SET n = n WHERE n > 9");
        Assert.Equal(expected, await tables.ReadAsync(stored));
        Assert.NotEqual(0, await tables.Service.CompactAsync(_table, default));
        Assert.Equal(expected, await tables.ReadAsync(stored));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_flush_keeps_the_sign_of_zero(bool hasUniqueIds)
    {
        await tables.RunAsync($"CREATE TABLE {_table} (v DOUBLE) WITH (unique_id = {hasUniqueIds})");
        await tables.WriteAsync(
            _table, [.. Enumerable.Range(0, 40).Select(n => $"k{n} - {{'v':{(n % 4 == 0 ? "-" : "")}0.0}}")]);
        await tables.AssertBeforeAndAfterFlushAsync(
            _table, $"SELECT count(*) n, count_if(signbit(v)) minus FROM {_table} WHERE v = 0", "{'n':40,'minus':10}");
    }

    [Theory]
    [InlineData("z, -z AS other, z::FLOAT f, n / 7 AS distinct_values")]
    [InlineData("{'t': 'x', 'l': [z], 'f': z::FLOAT} s, MAP {'k': z} m, if(n > 0, {'z': z}, NULL) o")]
    [InlineData("[z, 1]::DOUBLE[2] a")]
    [InlineData("if(n % 2 = 0, to_months(1), to_days(n // 99 + 30)) i")]
    public async Task A_result_file_keeps_equal_values_apart(string cells)
    {
        string select = $"SELECT {cells} FROM {Zeros}";
        await using FileStream file = await tables.ExportParquetAsync(select);
        ParquetUpload upload = await tables.Engine.DescribeParquetAsync(file.Name, default);
        using QueryOutput lines = await tables.Engine.ReadParquetAsync(upload, upload.Rows, default);
        using StreamReader reader = new(lines.Content);
        string written = await reader.ReadToEndAsync(TestContext.Current.CancellationToken);
        Assert.Equal(await tables.AskAsync(select), written.TrimEnd().Replace('\n', ' ').Replace('"', '\''));
    }

    [Fact]
    public async Task An_import_keeps_the_sign_of_zero()
    {
        await using FileStream file = await tables.ExportParquetAsync($"SELECT n, z FROM {Zeros} WHERE z = 0");
        ParquetUpload upload = await tables.Engine.DescribeParquetAsync(file.Name, default);
        ParquetImport import = new(upload, ImportOptions.Parse(_ => null), []);
        Assert.NotNull(await import.TryCopyAsync(tables.Service.Loads, _table, default));
        Assert.Equal("24,12", await tables.ReadAsync($"SELECT count(*), count_if(signbit(z)) FROM {_table}"));
    }

    [Fact]
    public async Task The_other_columns_keep_their_dictionaries_and_bounds()
    {
        await using FileStream file =
            await tables.ExportParquetAsync($"SELECT z, 'a' || n % 2 t, n % 2 / 2 f FROM {Zeros}");
        ThriftStruct group =
            ParquetFooter.ReadFields(file.SafeFileHandle, file.Length).GetList<ThriftStruct>(4).Single();
        Assert.Equal(
            [(true, false), (true, true), (true, true)],
            ParquetFooter.ChunksIn(group)
                .Select(chunk => (chunk.FindNumber(11) is not null, chunk.FindStruct(12)?.FindBytes(5) is not null)));
    }
}

using Cairn.Import;
using Cairn.Import.Files;
using Cairn.Sql.Parquet;
using Cairn.Tables;
using Cairn.Tables.Engine;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>A Parquet file that is copied column by column gives the same table as one that is loaded row by row.</summary>
public sealed class ParquetImportTests(SqlTables tables) : IClassFixture<SqlTables>
{
    private const string Keys = "SELECT 'a' id, TIMESTAMPTZ '2024-01-18' AS timestamp, ";

    private readonly string _table = $"t{Guid.NewGuid():N}";

    [Theory]
    [InlineData(Keys + "true b, -1::TINYINT t, 18446744073709551615::UBIGINT u, 0.1::FLOAT f, 'nan'::DOUBLE n, 1e300 d, -.5 m, "
        + "'é\"\\' || chr(10) s, '\\xFF'::BLOB x, uuid() g, DATE '1969-12-31' e, TIME '10:30' c, INTERVAL 1 DAY i, NULL z", "")]
    [InlineData(Keys + "[1.5, NULL] l, {'a b': 'é \"', 'c': [now()]} s, MAP {1: 'x'} m, ['inf'::DOUBLE] n, "
        + "TIMESTAMP_NS '1969-01-01 00:00:00.123456789' ns, TIMESTAMP_MS '2024-01-01 00:00:00.1' ms", "")]
    [InlineData(Keys + "1 \"A b\", 2 a_b, 3 file_row_number, 4 _rest, 5 \"it's\", 6 AS source, 7 micros, 8 \"cairn.0\"", "")]
    [InlineData(Keys + "1 a, 2 b, 3::DOUBLE c, 0.1::FLOAT d, 1.5 e, DATE '2024-01-01' f, '2024-01-01T10:00:00.5Z' g",
        "types=a:string;b:double;c:int;d:double;e:decimal(9,3);f:timestamptz;g:timestamp")]
    [InlineData("SELECT i k, 'x' id, TIMESTAMP '1970-01-02' - to_hours(i * 9) t FROM range(5) r(i)", "id_column=k&timestamp_column=t")]
    public async Task Copying_gives_the_same_types_values_and_notes(string select, string options)
    {
        await using FileStream file = await tables.ExportParquetAsync(select);
        ParquetUpload upload = await tables.Engine.DescribeParquetAsync(file.Name, default);
        List<string> copyNotes = [], rowNotes = [];
        Assert.NotNull(await new ParquetImport(upload, Parse(options), copyNotes).TryCopyAsync(tables.Service.Loads, _table, default));

        ParquetImport import = new(upload, Parse(options), rowNotes);
        using QueryOutput lines = await tables.Engine.ReadParquetAsync(import.Readable, upload.Rows, default);
        ImportedRows rows = import.Read(lines);
        await tables.Service.Loads.LoadAsync($"{_table}_rows", rows.Columns, rows.Rows.Select(row => row.Row), default);

        Assert.Equal(rowNotes, copyNotes);
        Assert.Equal(
            await tables.AskAsync($"SELECT *, typeof(r) FROM {_table}_rows r ORDER BY id"),
            await tables.AskAsync($"SELECT *, typeof(r) FROM {_table} r ORDER BY id"));
    }

    [Theory]
    [InlineData("1.5::DOUBLE v", "types=v:long", "_rest", "{\"v\":1.5}")]
    [InlineData("1.25 v", "types=v:decimal(9,1)", "_rest", "{\"v\":1.25}")]
    [InlineData("9007199254740993 v", "types=v:double", "_rest", "{\"v\":9007199254740993}")]
    [InlineData("3000000000 v", "types=v:int", "_rest", "{\"v\":3000000000}")]
    [InlineData("'infinity'::TIMESTAMP v", "", "_rest", "{\"v\":\"infinity\"}")]
    [InlineData("{'v': 1} payload", "", "v", "1")]
    [InlineData("TIMESTAMP '2024-01-18 12:00' AS timestamp", "time_zone=Europe/Berlin", "timestamp", "2024-01-18T11:00:00Z")]
    public async Task Values_that_a_cast_would_change_are_loaded_row_by_row(string values, string options, string column, string expected)
    {
        await ImportAsync($"SELECT {values}", options);
        Assert.Equal(expected, await tables.ReadAsync($"SELECT {column} FROM {_table}"));
    }

    [Theory]
    [InlineData("id VARCHAR", "unnest(['a', chr(10)]) id", "control characters")]
    [InlineData("id VARCHAR", "unnest(['a', repeat('😀', 128)]) id", "at most 255")]
    [InlineData("id BIGINT", "unnest(['1', '02']) id", "canonical form")]
    [InlineData("id BIGINT", "unnest([1, NULL]) id", "canonical form")]
    [InlineData("id VARCHAR PRIMARY KEY, v INT NOT NULL", "'a' id, unnest([1, NULL, 2]) v", "NOT NULL")]
    [InlineData("v VARCHAR", "unnest(['', repeat(chr(1), 400000)]) v", "2 MiB")]
    [InlineData("v INT", "unnest([now(), 'infinity']) AS timestamp", "invalid or ambiguous")]
    public async Task A_bad_row_is_named_and_nothing_is_loaded(string columns, string values, string cause)
    {
        await tables.RunAsync($"CREATE TABLE {_table} ({columns})");
        Assert.Matches($"^Line 2: .*{cause}", (await Assert.ThrowsAsync<TableException>(() => ImportAsync($"SELECT {values}"))).Message);
        Assert.Equal("0", await tables.ReadAsync($"SELECT count(*) FROM {_table}"));
    }

    [Fact]
    public async Task The_last_row_of_a_unique_id_wins_across_pieces_and_missing_ids_are_generated()
    {
        await tables.Service.Definitions.CreateAsync(_table, new() { HasUniqueIds = true, IdPrefix = "new" }, [], false, default);
        await tables.WriteAsync(_table, "a - {'n':-1}", "z - {'n':-2}");
        await using FileStream file =
            await tables.ExportParquetAsync("SELECT unnest(['a', 'b', 'a', '', NULL, NULL, 'b']) id, unnest(range(7)) n");
        ParquetUpload upload = await tables.Engine.DescribeParquetAsync(file.Name, default) with
        {
            Pieces = UploadFooter.Read(file.Name, memoryBytes: 1_500).Pieces,
        };
        Assert.Equal([new(0, 2), new(3, 6)], upload.Pieces);
        Assert.Equal(7, (await tables.Service.Loads.TryCopyAsync(_table, [], upload, default))?.Rows);
        Assert.Equal("z,-2 a,2 new,3 new,4 new,5 b,6", await tables.ReadAsync($"SELECT left(id, 3), n FROM {_table} ORDER BY n"));
    }

    [Fact]
    public async Task A_preview_counts_all_rows_and_shows_the_first()
    {
        await using FileStream file = await tables.ExportParquetAsync("FROM range(50)");
        var (preview, report) = await new FileImport(tables.Service, tables.Engine).PreviewAsync(file, new(), default);
        Assert.Equal((50, "long", "19"), (report.Rows, preview.Columns[2].Type, preview.Rows[^1][2]));
    }

    private static ImportOptions Parse(string query) => ImportOptions.Parse(System.Web.HttpUtility.ParseQueryString(query).Get);

    private async Task ImportAsync(string select, string options = "")
    {
        await using FileStream file = await tables.ExportParquetAsync(select);
        await new FileImport(tables.Service, tables.Engine).LoadAsync(_table, file, null, Parse(options), default);
    }
}

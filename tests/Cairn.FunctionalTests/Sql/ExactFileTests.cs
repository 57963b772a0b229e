using System.Text;
using Cairn.Import;
using Cairn.Import.Files;
using Cairn.Sql.Text;
using Cairn.Tables;
using Cairn.Tables.Catalog;
using Cairn.Tables.Queries;
using Cairn.Tables.Storage;
using Xunit;

namespace Cairn.FunctionalTests.Sql;

/// <summary>A value of a file arrives unchanged, or the statement fails or warns.</summary>
public sealed class ExactFileTests(SqlTables tables) : IClassFixture<SqlTables>
{
    private const string Nanoseconds = "SELECT TIMESTAMP_NS '2024-01-18 10:30:00.123456789' AS t, 1 AS n";

    private readonly string _name = $"t{Guid.NewGuid():N}";

    [Theory]
    [InlineData("x < 5", "2")]
    [InlineData("x <> 'NaN'", "2")]
    [InlineData("x = 'NaN'", "1")]
    [InlineData("x > 5", "1")]
    public async Task Bounds_that_leave_out_NaN_do_not_decide_a_filter(string condition, string count)
    {
        // DuckDB writes no bounds beside NaN, so a value within the bounds is replaced, and so is the writer's name.
        byte[] file = ProjectionTests.Write("SELECT unnest([1, 2, 1.5]::DOUBLE[]) AS x", ", COMPRESSION uncompressed");
        Replace(file, BitConverter.GetBytes(1.5), BitConverter.GetBytes(double.NaN));
        Replace(file, "DuckDB"u8, "Writer"u8);
        tables.Objects.Put(_name, file);
        Assert.Equal(
            count, await tables.ReadAsync($"SELECT count(*) FROM read_parquet('s3://lake/{_name}') WHERE {condition}"));
    }

    [Theory]
    [InlineData("DOUBLE", "-0.0", "0")]
    [InlineData("DOUBLE", "-NaN", "NaN")]
    [InlineData("BLOB", "\\xFF", "\\xFF")]
    public async Task A_bloom_filter_hides_no_equal_value(string type, string stored, string wanted)
    {
        await tables.RunAsync(
            $"CREATE TABLE {_name} AS SELECT ['{stored}', '-5'][range % 2 + 1]::{type} AS x FROM range(2000)");
        Assert.Equal("1000", await tables.ReadAsync($"SELECT count(*) FROM {_name} WHERE x = '{wanted}'::{type}"));
    }

    [Fact]
    public async Task NaN_is_found_in_a_file_whose_other_row_groups_have_bounds()
    {
        tables.Objects.Put(_name, ProjectionTests.Write(
            "SELECT if(range = 3000, 'NaN'::DOUBLE, range) AS x FROM range(6000)", ", ROW_GROUP_SIZE 2048"));
        string from = $"FROM read_parquet('s3://lake/{_name}')";
        Assert.Equal("1,NaN", await tables.ReadAsync($"SELECT (SELECT count(*) {from} WHERE x > 1e6), max(x) {from}"));
    }

    [Theory]
    [InlineData("5::DECIMAL(38, 0)", "19.99", "5.00 19.99")]
    [InlineData("123456789::BIGINT", "1.5::FLOAT", "123456789 1.5")]
    [InlineData("18446744073709551615::UBIGINT", "-1", "18446744073709551615 -1")]
    [InlineData("19.99::DECIMAL(38, 2)", "0.5::DOUBLE", "19.99 0.5")]
    [InlineData("'\\x41'", "'\\xFF'::BLOB", "XHg0MQ== /w==")]
    [InlineData("NULL::INTEGER", "[true]", " [true]")]
    [InlineData("DATE '2024-01-18'", "to_timestamp(1)", "2024-01-18T00:00:00Z 1970-01-01T00:00:01Z")]
    [InlineData("{a: [5::DECIMAL(38, 0)]}", "{b: 1, a: [0.5]}", """{"a":[5.0],"b":null} {"a":[0.5],"b":1}""")]
    [InlineData("map([1], [16777217])", "map([2], [1.5::FLOAT])", """{"1":16777217.0} {"2":1.5}""")]
    [InlineData("9007199254740993", "1.5::DOUBLE", null)]
    [InlineData("[{a: 9007199254740993}]", "[{a: 1.5::DOUBLE}]", null)]
    [InlineData("12345678901234567.89", "1.5::DOUBLE", null)]
    [InlineData("repeat('9', 38)::DECIMAL(38, 0)", "19.99", null)]
    [InlineData("true", "2::BIGINT", null)]
    [InlineData("TIMESTAMP_NS '2024-01-18 10:30:00.000000001'", "to_timestamp(1)", null)]
    [InlineData("TIMESTAMP_NS '2024-01-18'", "TIMESTAMP '9999-01-01'", null)]
    [InlineData("{a: 1}", "'text'", null)]
    public async Task Differing_types_of_a_glob_are_converted_exactly_or_refused(
        string first, string second, string? expected)
    {
        tables.Objects.Put($"{_name}/1.parquet", ProjectionTests.Write($"SELECT 1 AS n, {first} AS v", ""));
        tables.Objects.Put($"{_name}/2.parquet", ProjectionTests.Write($"SELECT 2 AS n, {second} AS v", ""));
        string from = $"FROM 's3://lake/{_name}/*.parquet' ORDER BY n";
        Assert.Equal("1 2", await tables.ReadAsync($"SELECT n {from}"));
        await ExpectAsync($"SELECT v {from}", expected);
    }

    [Theory]
    [InlineData("json", "9007199254740993 1.5", null, null)]
    [InlineData("json", "[9007199254740993] [1.5]", null, null)]
    [InlineData("json", "123456789012345678901234567890", null, null)]
    [InlineData("json", "0.12345678901234567890123", null, null)]
    [InlineData("json", "1e400", null, null)]
    [InlineData("json", "1.000000000000000056e-01 9007199254740992", null, "0.1 9007199254740992.0")]
    [InlineData("json", "0.12345678901234567890123 true", null, "0.12345678901234567890123 True")]
    [InlineData("json", "0.12345678901234567890123", "DOUBLE", "0.12345678901234568")]
    [InlineData("json", "0.12345678901234567890123", "VARCHAR", "0.12345678901234567890123")]
    [InlineData("json", "12345678901234567.89 1e2", "DECIMAL(38,2)", "12345678901234567.89 100.00")]
    [InlineData("json", "1.239", "DECIMAL(9,2)", null)]
    [InlineData("json", "1.5", "BIGINT", null)]
    [InlineData("json", "\"2024-01-18T10:30:00\"", "DATE", null)]
    [InlineData("json", "\"2024-01-18T10:30:00+02:00\"", "TIMESTAMP", null)]
    [InlineData("csv", "9007199254740993 1.5", null, null)]
    [InlineData("csv", "0.10000000000000001 1", null, "0.1 1")]
    [InlineData("csv", "1.239", "DECIMAL(9,2)", null)]
    [InlineData("csv", "1e39", "FLOAT", null)]
    [InlineData("csv", "2024-01-18T10:30:00.123456789Z", null, null)]
    [InlineData("csv", "2024-01-18T10:30:00.123456789Z", "TIMESTAMPTZ", "2024-01-18T10:30:00.123456Z")]
    public async Task Text_is_converted_exactly_or_refused(string format, string values, string? type, string? expected)
    {
        foreach ((int index, string value) in values.Split(' ').Index())
        {
            string content = format == "csv" ? $"n,v\n{index},{value}\n" : $"{{\"n\": {index}, \"v\": {value}}}";
            tables.Objects.Put($"{_name}/{index}", content);
        }

        string option = type is null ? "" : $", types = {{'v': '{type}'}}";
        await ExpectAsync($"SELECT v FROM read_{format}('s3://lake/{_name}/*'{option}) ORDER BY n", expected);
    }

    [Fact]
    public async Task The_smallest_value_of_a_glob_is_found_in_a_file_with_a_narrower_integer()
    {
        tables.Objects.Put($"{_name}/1.parquet", ProjectionTests.Write("SELECT 4294967296 AS v FROM range(2)", ""));
        tables.Objects.Put($"{_name}/2.parquet", ProjectionTests.Write("SELECT 5 AS v", ""));
        Assert.Equal("5", await tables.ReadAsync($"FROM 's3://lake/{_name}/*.parquet' ORDER BY v LIMIT 1"));
    }

    [Fact]
    public async Task The_other_fields_of_JSON_documents_are_not_dropped_silently()
    {
        tables.Objects.Put($"{_name}/1.json", """{"number": 1, "items": [{"sku": "a"}, {"sku": "b"}]}""");
        tables.Objects.Put($"{_name}/2.json", """{"number": 2, "items": []}""");
        string glob = $"'s3://lake/{_name}/*.json'";
        Assert.Matches("such as number.*records = true", await tables.RefuseAsync($"FROM {glob}"));
        Assert.Equal("1 2", await tables.ReadAsync($"SELECT number FROM read_json({glob}, records = true)"));
        Assert.Equal("a b", await tables.ReadAsync($"FROM read_json({glob}, records = false)"));
        Assert.Contains(
            "such as number, were ignored", Assert.Single(await WarnAsync($"FROM 's3://lake/{_name}/1.json'")));
    }

    [Fact]
    public async Task Nanoseconds_are_returned_or_cause_a_warning()
    {
        tables.Objects.Put($"{_name}/local.parquet", ProjectionTests.Write(Nanoseconds, ""));
        tables.Objects.Put($"{_name}/utc.parquet", WriteUtcNanoseconds());
        Assert.Equal(
            "2024-01-18T10:30:00.123456789",
            await tables.ReadAsync($"SELECT t FROM 's3://lake/{_name}/local.parquet'"));
        Assert.Contains("column t", Assert.Single(await WarnAsync($"SELECT t FROM 's3://lake/{_name}/utc.parquet'")));
        Assert.Empty(await WarnAsync($"SELECT n FROM 's3://lake/{_name}/utc.parquet'"));
    }

    [Theory]
    [InlineData("t\n2024-01-18T10:30:00.123456789Z\n", null, "cut off")]
    [InlineData("t\n2024-01-18T10:30:00.123456000Z\n", null, null)]
    [InlineData("v\n16777217\n", "v:float", "rounded")]
    [InlineData("v\n0.12345678901234567890123\n", null, "rounded")]
    [InlineData("""{"timestamp": "2024-01-18T10:30:00.123456789Z"}""", null, "cut off")]
    [InlineData("""{"t": "2024-01-18T10:30:00.123456789Z"}""", null, null)]
    [InlineData("""{"t": "2024-01-18T10:30:00.123456789Z"}""", "t:timestamptz", "cut off")]
    [InlineData("""{"payload": {"v": 12345678901234567.89}}""", null, "rounded")]
    [InlineData("""{"v": 12345678901234567.89}""", "v:decimal(38,2)", null)]
    [InlineData("""{"v": 1e-400}""", null, "rounded")]
    [InlineData("""{"v": 1.000000000000000056e-01, "f": 0.1}""", "f:float", null)]
    [InlineData(Nanoseconds, null, "cut off")]
    [InlineData(Nanoseconds, "t:string", null)]
    [InlineData("SELECT 12345678901234567.89 AS v", "v:double", "rounded")]
    [InlineData("SELECT 12345678901234567.89 AS v, 'infinity'::DATE AS d", null, "_rest")]
    [InlineData("SELECT pi() AS v", "v:float", "rounded")]
    public async Task An_import_warns_only_if_it_drops_digits(string content, string? types, string? expected)
    {
        bool isParquet = content.StartsWith("SELECT", StringComparison.Ordinal);
        string[] notes = await ImportAsync(
            isParquet ? ProjectionTests.Write(content, "") : Encoding.UTF8.GetBytes(content), types);
        Assert.Equal(expected is null ? 0 : 1, notes.Length);
        Assert.All(notes, note => Assert.Contains(expected!, note));
    }

    [Fact]
    public async Task An_import_warns_about_the_nanoseconds_that_the_engine_cannot_read() =>
        Assert.Contains("cut off", Assert.Single(await ImportAsync(WriteUtcNanoseconds(), "t:string")));

    [Fact]
    public void A_type_is_parsed_as_it_is_written_and_other_text_does_no_harm()
    {
        Random chance = new(60);
        string[] pieces = ["STRUCT(", "MAP(", "[]", ")", "(", ", ", " ", "\"", "'", "a", "DECIMAL(9,2)"];
        string Noise() => string.Concat(chance.GetItems(pieces, chance.Next(8)));
        TypeTree Choose(int depth) => chance.Next(depth > 3 ? 1 : 4) switch
        {
            0 => TypeTree.Scalar(chance.GetItems(["DECIMAL(9,2)", "TIMESTAMP WITH TIME ZONE"], 1)[0]),
            1 => new(TypeTree.List, [("element", Choose(depth + 1))]),
            2 => new(TypeTree.Map, [("key", Choose(depth + 1)), ("value", Choose(depth + 1))]),
            _ => new(TypeTree.Struct, [(Noise(), Choose(depth + 1)), (Noise(), Choose(depth + 1))]),
        };

        for (int round = 0; round < 2_000; round++)
        {
            TypeTree type = Choose(0);
            TypeTree parsed = TypeTree.Parse($"{type}");
            Assert.Equal($"{type}", $"{parsed}");
            Assert.Equal(type.Leaves, parsed.Leaves);
            Assert.NotEmpty(TypeTree.Parse(Noise() + Noise()).Leaves);
        }

        Assert.Throws<TableException>(
            () => TypeTree.Parse("INTEGER" + string.Concat(Enumerable.Repeat("[]", 100_000))));
    }

    private static void Replace(byte[] file, ReadOnlySpan<byte> old, ReadOnlySpan<byte> replacement) =>
        replacement.CopyTo(file.AsSpan(file.AsSpan().IndexOf(old)));

    /// <summary>DuckDB cannot write this type, so the flag isAdjustedToUTC is set in the footer.</summary>
    private static byte[] WriteUtcNanoseconds()
    {
        byte[] file = ProjectionTests.Write(Nanoseconds, "");
        Replace(file, [0x8C, 0x12, 0x1C, 0x3C], [0x8C, 0x11]);
        return file;
    }

    private async Task ExpectAsync(string sql, string? expected)
    {
        if (expected is null)
        {
            Assert.Matches($"^The value '.*' in the column v of s3://lake/{_name}", await tables.RefuseAsync(sql));
            return;
        }

        Assert.Equal(expected, await tables.ReadAsync(sql));
    }

    private async Task<List<string>> WarnAsync(string sql)
    {
        List<string> warnings = [];
        TableAccess access = new(TableAccess.Full.Principal, static (_, _, _) => true)
        {
            Buckets = _ => Task.FromResult<ICallerBucket>(tables.Objects),
        };
        await tables.Service.Queries.QueryAsync(new QueryRequest(sql, access) { Warn = warnings.Add }, default);
        return warnings;
    }

    /// <returns>The warnings, except the list of new columns.</returns>
    private async Task<string[]> ImportAsync(byte[] content, string? types)
    {
        await using FileStream file = await tables.Engine.OpenTemporaryAsync();
        await file.WriteAsync(content);
        ImportOptions options = ImportOptions.Parse(name => name == "types" ? types : null);
        ImportReport report =
            await new FileImport(tables.Service, tables.Engine).LoadAsync(_name, file, null, options, default);
        return [.. report.Notes.Where(note => !note.StartsWith("New columns", StringComparison.Ordinal))];
    }
}

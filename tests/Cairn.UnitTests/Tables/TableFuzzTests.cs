using System.IO.Compression;
using System.Text;
using System.Text.Json;
using Cairn.Hosting;
using Cairn.Sql.Parquet;
using Cairn.Tables;
using Cairn.Tables.Avro;
using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Log;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;
using Cairn.Tables.Syntax;
using Cairn.TestSupport.Drives;
using Cairn.TestSupport.Simulation.Tables;
using Xunit;

namespace Cairn.UnitTests.Tables;

/// <summary>Each reader of files or text takes a damaged input, or refuses it with the exception that it declares.</summary>
public sealed class TableFuzzTests
{
    private static readonly string[] JsonWords =
        "\" \\ \\ud800 \\u0000 \n { } [ ] , : - . e99 e-400 99999999999999999999 null \u00e9".Split(' ');

    private static readonly TableMetadata AnyTable = new(StoredSample.Read(".metadata.json"));
    private static readonly Manifest AnyManifest = ManifestListCodec.Decode(StoredSample.Read("/snap-"))[0];

    [Theory]
    [InlineData("/snap-")]
    [InlineData("-m.avro")]
    public void A_damaged_Avro_file_is_invalid_data(string kind) =>
        Mutations.Run(StoredSample.Read(kind), content => DecodeAvro(kind, content), failure => failure is InvalidDataException);

    // Most damage to a file ends at its schema or its compression. This reaches the records.
    [Theory]
    [InlineData("/snap-")]
    [InlineData("-m.avro")]
    public void Damaged_Avro_records_are_invalid_data(string kind)
    {
        (string schema, int count, byte[] sample) = OpenAvro(kind);
        Mutations.Run(
            sample,
            records => DecodeAvro(kind, AvroFile.Write(schema, [], count, new AvroWriter().Raw(records))),
            failure => failure is InvalidDataException);
    }

    // ClickHouse writes manifest lists so.
    [Theory]
    [InlineData("/snap-")]
    [InlineData("-m.avro")]
    public void Avro_fields_without_ids_are_found_by_their_names(string kind)
    {
        (string schema, int count, byte[] records) = OpenAvro(kind);
        schema = schema.Replace("field-id", "other", StringComparison.Ordinal);
        byte[] file = AvroFile.Write(schema, [], count, new AvroWriter().Raw(records));
        Assert.Equal(JsonText.EncodeText(DecodeAvro(kind, StoredSample.Read(kind))), JsonText.EncodeText(DecodeAvro(kind, file)));
    }

    [Fact]
    public void A_damaged_log_object_is_refused_or_has_its_rows()
    {
        byte[] sample = StoredSample.Read("_cairn/log/");
        string rows = RowsOf(LogObject.Decode("key", sample));
        Mutations.Run(sample, content => Assert.Equal(rows, RowsOf(LogObject.Decode("key", content))), Is(TableError.Damaged));

        static string RowsOf(LogObject log)
        {
            StringBuilder text = new();
            log.ForEachRow(new RowShape([FixedColumns.Id]), row => text.Append(Encoding.UTF8.GetString(row.Span)));
            return text.ToString();
        }
    }

    [Fact]
    public void A_log_object_with_a_wrong_header_is_damaged() => Mutations.Run(
        ReadAll(new GZipStream(new MemoryStream(StoredSample.Read("_cairn/log/")), CompressionMode.Decompress)),
        text =>
        {
            using MemoryStream content = new();
            using (GZipStream gzip = new(content, CompressionLevel.NoCompression))
            {
                gzip.Write(text);
            }

            LogObject.Decode("key", content.ToArray());
        },
        Is(TableError.Damaged),
        JsonWords);

    [Fact]
    public void A_damaged_Parquet_footer_is_invalid_data_or_names_only_bytes_of_its_file()
    {
        byte[] file = StoredSample.Read(".parquet");
        Mutations.Run(
            file[^(BitConverter.ToInt32(file.AsSpan(^ParquetFooter.TrailerBytes)) + ParquetFooter.TrailerBytes)..],
            footer => Assert.All(
                ParquetFooter.From(new ThriftReader(footer).ReadStruct(), file.Length).Columns
                    .SelectMany(column => column.GetRanges(null)),
                range => Assert.True(range is ( >= 0, >= 0) && range.Offset + range.Length <= file.Length)),
            failure => failure is InvalidDataException);
    }

    [Theory]
    [InlineData("UPDATE a.\"t\" AS x SET n=-1, \"s\" = concat('a;''b', [1, 2]) /* c */ WHERE x.id IN (SELECT $1) -- end")]
    [InlineData("delete from t where s = $q$ ) $q$ or s = e'\\'';")]
    [InlineData("insert into a.t as x (id, n) values (?, default), ('a', [1]) on conflict (id) do update set n = 1 where true")]
    [InlineData(
        "merge into t using (from u) s(a) on a when matched and case when a then b end then delete when not matched then do nothing")]
    [InlineData("create table if not exists t (id int, n decimal(9, 2) not null, primary key (id)) with (sort_by = 'n')")]
    [InlineData("create or replace view \"v\" (a) as select 1")]
    [InlineData("alter table t add column a int, rename b to c, alter d set data type bigint")]
    [InlineData("with recursive c (a) as (select 1), d as materialized (from c) delete from only t using d")]
    [InlineData("update t set a = b is distinct from c from lateral (from u) x (a) join v using (a), f(1) where true")]
    [InlineData("comment on column a.t.\"n\" is e'a\\n'")]
    [InlineData("explain (select 1)")]
    [InlineData("show columns from a.\"t\";")]
    public void A_damaged_statement_is_invalid_or_is_parsed_as_its_kind(string sql) => Mutations.Run(
        Encoding.UTF8.GetBytes(sql),
        bytes =>
        {
            string text = Encoding.UTF8.GetString(bytes);
            Assert.Equal(StatementParser.KindOf(text) == StatementParser.QueryKind, StatementParser.Parse(text) is null);
            if (StatementParser.Parse(text) is Command.Change { Sources: { } sources })
            {
                Assert.NotEmpty(SourceParser.ListAliases(sources, out _));
            }

            Assert.StartsWith("SELECT ", ShowStatement.Parse(text)?.Query ?? "SELECT ");
        },
        Is(TableError.Invalid),
        "'", "\"", "(", ")", ";", ",", "=", ".", "--", "/*", "*/", "$$", " where ", " set ", " from ", " as ");

    [Fact]
    public void Every_row_that_is_accepted_is_valid_JSON_in_any_shape()
    {
        string[] names = ["a", "b", "c", "d", "e", "f", "g", "h"];
        string[] types = "boolean int long float double decimal(9,2) string date timestamp timestamptz uuid binary".Split(' ');
        RowShape[] shapes = [.. types.Select(type =>
            new RowShape([FixedColumns.Id, FixedColumns.Timestamp, .. names.Select((name, at) => new Column(at + 3, name, type))]))];
        TableState table = new("id", TableRoot.Decode(StoredSample.Read("/roots/"), ""), "", new(StoredSample.Read(".metadata.json")));
        MemoryBucket bucket = new(TimeProvider.System);
        SystemEntropy entropy = new();
        RowIds ids = new(
            new(bucket, new() { NodeId = "n" }, TimeProvider.System, entropy, new PoolWork()));
        Mutations.Run(
            """
            {"a":-1.5e2,"b":"x\n\u00e9","c":{"k":["\"",1]},"d":"2024-01-10","e":"AAE=","f":true,
             "g":"01234567-89ab-cdef-0123-456789abcdef","h":"2024-01-10T01:02:03Z","Id":7}
            """u8.ToArray(),
            payload =>
            {
                RowBatch batch = new(table.Outline, ids);
                batch.Add(new RowInput("id", null, payload), DateTimeOffset.UnixEpoch);
                LogObject log = LogObject.Decode("key", LogObject.Encode("key", [batch], 0, null).Content);
                int rows = 0;
                Array.ForEach(shapes, shape => log.ForEachRow(shape, row => rows += IsRow(row) ? 1 : 0));
                Assert.Equal(shapes.Length, rows);
            },
            Is(TableError.Invalid),
            JsonWords);

        // Reading each text finds bytes and escapes that are no Unicode.
        static bool IsRow(ReadOnlyMemory<byte> row) => JsonElement.Parse(row.Span, new() { AllowDuplicateProperties = false })
            .EnumerateObject().All(member => member.Value.ToString() is not null);
    }

    private static Func<Exception, bool> Is(TableError error) => failure => (failure as TableException)?.Error == error;

    private static object DecodeAvro(string kind, byte[] content) =>
        kind == "/snap-" ? ManifestListCodec.Decode(content) : ManifestCodec.Decode(content, AnyManifest, AnyTable);

    private static (string Schema, int Count, byte[] Records) OpenAvro(string kind)
    {
        AvroReader file = new(StoredSample.Read(kind).AsMemory(4));
        string schema = file.ReadItems(() => (file.ReadString(), file.ReadString())).ToDictionary()["avro.schema"];
        file.Take(16);
        int count = (int)file.ReadLong();
        return (schema, count, ReadAll(new DeflateStream(new MemoryStream(file.ReadBytes().ToArray()), CompressionMode.Decompress)));
    }

    private static byte[] ReadAll(Stream stream)
    {
        using (stream)
        {
            using MemoryStream content = new();
            stream.CopyTo(content);
            return content.ToArray();
        }
    }
}

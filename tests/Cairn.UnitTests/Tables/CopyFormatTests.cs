using System.Text;
using Cairn.Tables;
using Cairn.Tables.Parsing;
using Cairn.Tables.Syntax;
using Cairn.TablesApi.Postgres.Copy;
using Cairn.TablesApi.Postgres.Sessions;
using Cairn.TablesApi.Postgres.Wire;
using Xunit;

namespace Cairn.UnitTests.Tables;

/// <summary>The interop suite compares the formats with PostgreSQL itself. These tests do not.</summary>
public sealed class CopyFormatTests
{
    [Theory]
    [InlineData("")]
    [InlineData("(DELIMITER ',', NULL '')")]
    [InlineData("CSV")]
    [InlineData(@"(FORMAT csv, DELIMITER E'\t', QUOTE '''', ESCAPE '\', NULL 'N')")]
    [InlineData("BINARY")]
    public void Random_rows_survive_however_the_data_is_divided(string text)
    {
        CopyOptions options = ReadOptions(text);
        Random random = new(60);
        for (int round = 0; round < 500; round++)
        {
            int width = random.Next(1, 4);
            string?[][] rows =
                [.. Enumerable.Range(0, 4).Select(_ => Enumerable.Range(0, width).Select(_ => NewValue()).ToArray())];
            Assert.Equal(rows, Decode(options, Encode(options, rows), random.Next(1, 9)));
        }

        // The text format cannot distinguish an empty text from an empty NULL.
        string? NewValue() => random.Next(6) == 0
            ? null
            : new(random.GetItems<char>(
                "\\.N\"',\t\n\r\bxé1 ", random.Next(options is { IsCsv: false, Null: [] } ? 1 : 0, 5)));
    }

    [Theory]
    [InlineData("", "a\\101\\x41\\q\t\\N\r\nb\\\n\t\\\\N\r\n\\.\r\n")]
    [InlineData("CSV", "a\"b,\"\"c\"d,\n\"\",\"x\ny\"\n")]
    [InlineData("BINARY", null)]
    public void Damaged_data_is_decoded_or_refused_whatever_its_pieces_are(string text, string? sample)
    {
        CopyOptions options = ReadOptions(text);
        byte[] data = sample is null ? Encode(options, [["ab", null], ["", "c"]]) : Encoding.UTF8.GetBytes(sample);
        Mutations.Run(
            data,
            bytes =>
            {
                List<string?[]>? whole = null;
                Exception? refusal = Record.Exception(() => whole = Decode(options, bytes, int.MaxValue));
                Assert.True(refusal is null or TableException, $"{refusal}");
                Assert.Equal(refusal is null, Record.Exception(() => Decode(options, bytes, 1)) is null);
                Assert.Equal(whole, Decode(options, bytes, 1));
            },
            IsRefusal,
            sample is null ? [] : ["\\", "\"", "\r", "\n", "\\.", "\\x", "\\377"]);
    }

    [Theory]
    [InlineData(
        @"COPY s.""t"" (a, b) FROM STDIN WITH (FORMAT csv, NULL E'\\N', HEADER match, FORCE_NULL (a), QUOTE $$|$$)")]
    [InlineData("COPY (SELECT 1) TO STDOUT WITH DELIMITER AS ';' CSV HEADER FORCE QUOTE a, b")]
    [InlineData("COPY t (a) TO 's3://bucket/key.csv' WITH (FORMAT csv, HEADER)")]
    [InlineData(
        "DECLARE c BINARY NO SCROLL CURSOR WITH HOLD FOR SELECT $1; FETCH RELATIVE -1 FROM c; MOVE ALL c; CLOSE c")]
    public void Damaged_statements_are_parsed_or_refused(string sql) => Mutations.Run(
        Encoding.UTF8.GetBytes(sql),
        bytes =>
        {
            foreach (ParsedSql text in PreparedStatement.Split(Encoding.UTF8.GetString(bytes)))
            {
                _ = new PreparedStatement(text, []).Kind == "copy" ? StatementParser.Parse(text) : null;
            }
        },
        IsRefusal,
        "(", ")", "'", "\"", ",", ".", "*", "$$", "\\", " E'", " 99999999999999999999 ", " NULL ", " COPY ", " FOR ");

    [Theory]
    [InlineData("(FREEZE)")]
    [InlineData("(ENCODING 'LATIN1')")]
    [InlineData("(DEFAULT 'x')")]
    [InlineData("(ON_ERROR ignore)")]
    [InlineData("(DELIMITER '||')")]
    [InlineData("(QUOTE '|')")]
    [InlineData("CSV FORCE QUOTE *")]
    [InlineData("WHERE n > 1")]
    public void An_option_without_its_meaning_is_refused(string text) =>
        Assert.Equal(SqlCondition.NotSupported, Assert.Throws<TableException>(() => ReadOptions(text)).Condition);

    private static bool IsRefusal(Exception failure) => failure is SqlStateException or TableException;

    private static CopyOptions ReadOptions(string text) =>
        ((CopyCommand)new PreparedStatement($"COPY t FROM STDIN {text}", []).Command!).Options;

    private static byte[] Encode(CopyOptions options, string?[][] rows)
    {
        bool isBinary = options.Format == CopyFormat.Binary;
        CopyEncoder encoder = new(options, [.. rows[0].Select(_ => "column")]);
        FieldWriter data = new FieldWriter().Bytes(isBinary ? BinaryDecoder.Header : []);
        foreach (string?[] row in rows)
        {
            FieldWriter body = new FieldWriter().Int16(row.Length);
            Array.ForEach(row, value => body.Value(value is null ? null : new FieldWriter().Utf8(value)));
            _ = isBinary ? data.Bytes(body.Written.Span) : encoder.Encode(body.Written.Span, data);
        }

        return (isBinary ? data.Int16(-1) : data).Written.ToArray();
    }

    private static List<string?[]> Decode(CopyOptions options, byte[] original, int pieceBytes)
    {
        CopyDecoder decoder = CopyDecoder.Create(options);
        byte[] data = [.. original];
        List<string?[]> rows = [];
        int start = 0, end = 0;
        do
        {
            end += Math.Min(pieceBytes, data.Length - end);
            for (int size; (size = decoder.Read(data.AsSpan(start..end), end == data.Length)) > 0; start += size)
            {
                if (decoder.HasRow)
                {
                    rows.Add([.. Enumerable.Range(0, decoder.Row.Count).Select(ReadField)]);
                }
            }
        }
        while (end < data.Length);
        Assert.Equal(data.Length, start);
        return rows;

        string? ReadField(int index) => decoder.Row.KindOf(index) == FieldKind.Null
            ? null
            : Encoding.UTF8.GetString(decoder.Row.Get(index, data.AsSpan(start)));
    }
}

using System.Text;
using Cairn.Client.Sql;
using Cairn.Import;
using Cairn.Import.Files;
using Cairn.Tables;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;
using Xunit;

namespace Cairn.UnitTests.Import;

/// <summary>A file as people save it gives the rows of the clean file, or a refusal that names line and cause.</summary>
public sealed class FileReadingTests
{
    private const string Clean = "city,sold,price\nKöln,2024-01-18,1234.5\nOslo,2024-02-03,-7\n";
    private const string Rows = "{'city':'Köln','sold':'2024-01-18','price':1234.5} {'city':'Oslo','sold':'2024-02-03','price':-7}";

    public static TheoryData<string> Samples =>
    [
        Clean,
        "City;Sold;Price\r\nKöln;18.01.2024;1.234,50\r\nOslo;03.02.2024;7,00-",
        "sep=|\ncity|sold|price|\n\"Köln\" | 18 Jan 2024 | 1 234,5 € |\n||\nOslo|3 February 2024|−7 €|\n\n",
        "Sales\t\t\nExported:\ttoday\n\ncity\tsold\tprice\rKöln\t1/18/2024\t1,234.50\rcity\tsold\tprice\rOslo\t2/3/2024\t(7)",
        """[{"city":"Köln","sold":"2024-01-18","price":1234.5}, /* two */ {"city":"Oslo","sold":"2024-02-03","price":-7,},]""",
        """{"n":2,"rows":[{"city":"Köln","sold":"2024-01-18","price":1234.5},{"city":"Oslo","sold":"2024-02-03","price":-7}]}""",
        """
        {"id":"","payload":{"city":"Köln","sold":"2024-01-18","price":1234.5}}

        {"city":"Oslo","sold":"2024-02-03","price":-7}
        """,
    ];

    [Theory]
    [MemberData(nameof(Samples))]
    public void Every_form_gives_the_same_rows(string text) => Assert.Equal(Rows, Read(Encoding.UTF8.GetBytes(text)).Rows);

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("windows-1252")]
    public void Every_encoding_gives_the_same_rows_and_a_guess_is_told(string name)
    {
        Encoding encoding = CodePagesEncodingProvider.Instance.GetEncoding(name) ?? Encoding.GetEncoding(name);
        Assert.Equal(Rows, Read(encoding.GetBytes(Clean)).Rows);
        (string rows, List<string> notes) = Read([.. encoding.Preamble, .. encoding.GetBytes(Clean)]);
        Assert.Equal((Rows, name == "windows-1252" ? 1 : 0), (rows, notes.Count));
    }

    [Theory]
    [InlineData("windows-1251", "city\nМосква\n")]
    [InlineData("shift_jis", "city\n東京\n")]
    [InlineData("macintosh", "city\nZürich\n")]
    public void Another_code_page_is_not_taken_for_the_western_one(string name, string text)
    {
        byte[] bytes = CodePagesEncodingProvider.Instance.GetEncoding(name)!.GetBytes(text);
        Assert.Matches("^Line 2: this is not valid [^ ]+ text", Assert.Throws<TableException>(() => Read(bytes)).Message);
        Assert.Equal($"{{'city':'{text.Split('\n')[1]}'}}", Read(bytes, $"encoding={name}").Rows);
    }

    [Theory]
    [InlineData("a;b\nx;1.234\n", "Line 2: '1.234'", "decimal=comma", "{'a':'x','b':1234}")]
    [InlineData("a,b\nx,\"1,234\"\n", "Line 2: '1,234'", "decimal=comma", "{'a':'x','b':1.234}")]
    [InlineData("a,b\nx,01/02/2024\n", "Line 2: '01/02/2024'", "dates=dmy", "{'a':'x','b':'2024-02-01'}")]
    [InlineData("a,b\nx,13/02/24\n", "Line 2: the year", "dates=dmy", "{'a':'x','b':'2024-02-13'}")]
    [InlineData("a\n1\n2\nsome\n", "Line 4: 'some'", "types=a:string", "{'a':'1'} {'a':'2'} {'a':'some'}")]
    [InlineData("a;b\nx;1,5\ny;2.5\n", "Line 3: '2.5'", "last_line=2", "{'a':'x','b':1.5}")]
    [InlineData("a,b\nx,1\nTotal,1\n", "Line 3: this looks like a total", "last_line=2", "{'a':'x','b':1}")]
    [InlineData("a,b\nx,1\ny\n", "Line 3: the row has 1 field", "last_line=2", "{'a':'x','b':1}")]
    [InlineData("a,b\nx,1\nz,2\ny,1,5\n", "Line 4: '5'", "last_line=3", "{'a':'x','b':1} {'a':'z','b':2}")]
    [InlineData("x,1\ny,2\n", "Line 1: this does not look like the header", "header_line=0", "{'c1':'x','c2':1} {'c1':'y','c2':2}")]
    [InlineData("price\n1.234\n", "Line 2: '1.234'", "decimal=point", "{'price':1.234}")]
    [InlineData("a\n24-01-18\n", "Line 2: the year", "types=a:string", "{'a':'24-01-18'}")]
    [InlineData("a,b\n\"x,1\ny,2\n", "Line 2: a quote", null, null)]
    [InlineData("timestamp\n1700000000\n", "Line 2: '1700000000'", "timestamp_column=none", "{'timestamp_2':1700000000}")]
    [InlineData("{\"a\":1}\n{\"timestamp\":\"1/2/2024\"}", "Line 2: the timestamp", "dates=mdy", "{'a':1} {}")]
    [InlineData("{\"a\":1}\n\n{\"a\":", "Line 3: this is not valid JSON", null, null)]
    [InlineData("{\"a\":1}\n{\"a\":\n2}\n{\"a\":3,}\n{\"a\":4}\n{a:5}", "Line 6: this is not valid JSON", null, null)]
    [InlineData("{\"a\":1}\r\n{\"a\":2}\r\n\r\n{\"timestamp\":\"2024-02-30T00:00:00Z\"}", "Line 4: the timestamp", null, null)]
    [InlineData("{\"a\":1}\n{\"a\":2}\n[{\"a\":3}\n{\"a\":4}]", "Line 4: this is not valid JSON", null, null)]
    [InlineData("[{\"a\":1},\n2]", "Line 2: each row", null, null)]
    public void A_doubt_is_refused_with_its_line_until_an_option_decides(string text, string refusal, string? option, string? rows)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(text);
        Assert.StartsWith(refusal, Assert.Throws<TableException>(() => Read(bytes)).Message, StringComparison.Ordinal);
        Assert.Equal(rows, option is null ? null : Read(bytes, option).Rows);
    }

    [Theory]
    [InlineData(Clean, "types=zpi:string")]
    [InlineData(Clean, "dates=ymd")]
    [InlineData("{\"sold\":1}", "timestamp_column=sodl")]
    [InlineData("a\n01.02.2024\n", "dates=mdy")]
    public void An_option_that_cannot_be_heeded_is_refused(string text, string option) =>
        Assert.Throws<TableException>(() => Read(Encoding.UTF8.GetBytes(text), option));

    [Fact]
    public void Codes_stay_text_and_the_last_cell_has_a_say_about_the_type()
    {
        string text = "zip,big,n\n" + string.Concat(Enumerable.Repeat("12345,1,1\n", 5000)) + "01234,9007199254740993,NA\n";
        ImportedRows imported = FileImport.Read(new MemoryStream(Encoding.UTF8.GetBytes(text)), new(), [], CancellationToken.None);
        Assert.Equal([new("zip", "string"), new("big", "long"), new ColumnDeclaration("n", "double")], imported.Columns);
    }

    [Theory]
    [InlineData("00")]
    [InlineData("EFBFBF")]
    [InlineData("F09F98")]
    [InlineData("8080808080")]
    public void Bytes_that_are_no_text_are_found_wherever_a_buffer_ends(string bad)
    {
        const int BufferBytes = 64 << 10;
        for (int place = BufferBytes - 6; place <= BufferBytes + 1; place++)
        {
            byte[] start = Encoding.ASCII.GetBytes("{\"a\":1}\n{\"a\":\"".PadRight(place, 'x')), end = "\"}\n"u8.ToArray();
            Assert.EndsWith("x\U0001F600'}", Read([.. start, .. "\U0001F600"u8, .. end]).Rows, StringComparison.Ordinal);
            TableException refusal = Assert.Throws<TableException>(
                () => Read([.. start, .. Convert.FromHexString(bad), .. end], "encoding=utf-8"));
            Assert.StartsWith("Line 2: this is not valid utf-8 text", refusal.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Local_times_take_the_zone_that_is_named()
    {
        ImportOptions options = new() { TimeZone = TimeZoneInfo.CreateCustomTimeZone("East", TimeSpan.FromHours(2), null, null) };
        MemoryStream file = new("id,timestamp\n7,1/18/2024 12:30 AM\n"u8.ToArray());
        RowInput row = FileImport.Read(file, options, [], CancellationToken.None).Rows
            .ToBlockingEnumerable(CancellationToken.None).Single().Row;
        Assert.Equal(("7", new DateTimeOffset(2024, 1, 17, 22, 30, 0, TimeSpan.Zero)), (row.Id, row.Timestamp));
    }

    [Theory]
    [InlineData("2024-01-18T10:30:00Z")]
    [InlineData("2024-01-18T10:30Z")]
    [InlineData("2024-01-18 10:30:00.5Z")]
    [InlineData("1969-12-31T23:59:59.999999999Z")]
    public void A_timestamp_in_JSON_is_read_as_in_a_request(string text)
    {
        MemoryStream file = new(Encoding.UTF8.GetBytes($$"""{"a":1,"timestamp":"{{text}}","id":7,"id":8}"""));
        RowInput row = FileImport.Read(file, new(), [], CancellationToken.None).Rows
            .ToBlockingEnumerable(CancellationToken.None).Single().Row;
        Assert.True(TimeText.TryParse(text, out DateTimeOffset time));
        Assert.Equal(
            ("7", TimeText.ToMicroseconds(time), """{"a":1,"id":8}"""), (row.Id, TimeText.ToMicroseconds(row.Timestamp!.Value), Show(row)));
    }

    [Fact]
    public void The_options_that_are_read_are_those_that_are_offered()
    {
        List<string> asked = [];
        ImportOptions.Parse(name =>
        {
            asked.Add(name);
            return null;
        });
        Assert.Equal(ImportFlags.Parameters.Order(), asked.Order());
    }

    [Theory]
    [InlineData("name,host\na,10.100.200.100\n", "'10.100.200.100' on line 2")]
    [InlineData("name,part\na,7\nb,12E3\n", "'12E3' on line 3")]
    [InlineData("k,note\n1,plain\n2,right \n", "spaces around values were removed (first on line 3)")]
    [InlineData("k,note\n1, left\n", "spaces around values were removed (first on line 2)")]
    [InlineData("id,name\n9,Ann\n10,Bob\n", "10 sorts before 9")]
    public void What_does_not_stay_as_it_was_written_is_told(string text, string note) =>
        Assert.Contains(note, Assert.Single(Read(Encoding.UTF8.GetBytes(text)).Notes), StringComparison.Ordinal);

    [Fact]
    public void Spaces_in_quotes_are_kept() =>
        Assert.Equal("{'k':1,'note':' '} {'k':2,'note':' a '}", Read("k,note\n1,\" \"\n2,\" a \"\n"u8.ToArray()).Rows);

    [Fact]
    public void A_workbook_gives_the_same_rows()
    {
        byte[] workbook = File.ReadAllBytes(Path.Combine(Tidy.Repository.Root, "tests/Cairn.UnitTests/Import/sales.xlsx"));
        Assert.Equal(Rows, Read(workbook, "sheet=Sales").Rows);
        Assert.Contains("'Notes', 'Sales'", Assert.Throws<TableException>(() => Read(workbook)).Message, StringComparison.Ordinal);
        Assert.Throws<TableException>(() => Read(workbook[..^100]));
    }

    [Theory]
    [MemberData(nameof(Samples))]
    public void A_damaged_file_is_read_as_valid_rows_or_refused(string text)
    {
        Random random = new(text.Length);
        for (int round = 0; round < 300; round++)
        {
            List<byte> bytes = [.. Encoding.UTF8.GetBytes(text)];
            for (int change = random.Next(1, 4); change > 0; change--)
            {
                int place = random.Next(bytes.Count);
                bytes.RemoveRange(place, random.Next(2));
                bytes.Insert(place, random.Next(4) == 0 ? (byte)random.Next(256) : (byte)"\",;.\n\r\t-(e09{}[]:\\/ ="[random.Next(21)]);
            }

            Assert.True(Record.Exception(() => Read([.. bytes])) is null or TableException, Convert.ToHexString([.. bytes]));
        }
    }

    private static string Show(RowInput row)
    {
        string Text(JsonMember member) =>
            Encoding.UTF8.GetString([.. member.KeyIn(row.Payload.Span), (byte)':', .. member.ValueIn(row.Payload.Span)]);
        return row.Members is { } members
            ? $"{{{string.Join(',', members.Items.ToArray().Select(Text))}}}"
            : Encoding.UTF8.GetString(row.Payload.Span);
    }

    private static (string Rows, List<string> Notes) Read(byte[] file, string option = "=")
    {
        List<string> notes = [];
        ImportOptions options = ImportOptions.Parse(name => option.Split('=') is [var given, var value] && given == name ? value : null);
        IEnumerable<string> rows = FileImport.Read(new MemoryStream(file), options, notes, CancellationToken.None).Rows
            .ToBlockingEnumerable(CancellationToken.None).Select(row => Show(row.Row).Replace('"', '\''));
        return (string.Join(' ', rows), notes);
    }
}

using System.Diagnostics;
using System.Text;
using Cairn.FunctionalTests.Hosting;
using Xunit;

namespace Cairn.FunctionalTests.Tables;

/// <summary>Files go in and results come out through the real command line.</summary>
public sealed class LoadTests(S3Server server)
{
    [Theory]
    [InlineData("{\"a\":[1,2,]}", "not valid JSON")]
    [InlineData("{\"a\":{\"b\":1 /* one */}}", "not valid JSON")]
    [InlineData("{\"a\":\"\\ud800\"}", "not valid JSON")]
    [InlineData("{\"\\ud800\":1}", "not valid")]
    [InlineData(null, "at most 1000 keys")]
    public async Task A_line_of_a_file_is_checked_as_strictly_as_a_row_of_a_request(string? line, string cause)
    {
        await using TestTables node = await TestTables.StartAsync(server);
        line ??= $"{{{string.Concat(Enumerable.Repeat("\"id\":null,", 1002))}\"a\":1}}";
        using HttpResponseMessage answer = await LoadAsync(node, "", Encoding.UTF8.GetBytes($"{{}}\n{line}"));
        Assert.Matches($"Line 2: .*{cause}", await answer.Content.ReadAsStringAsync());
    }

    [Theory]
    [InlineData("utf-8", "", "Loaded 20001 rows")]
    [InlineData("latin1", "", "Line 20001: this is not valid utf-8 text. Save the file as UTF-8, or set the option encoding.")]
    [InlineData("latin1", "?encoding=windows-1252", "Loaded 20001 rows")]
    public async Task A_long_file_whose_last_line_is_the_first_with_an_accent_is_never_misread(string encoding, string query, string said)
    {
        await using TestTables node = await TestTables.StartAsync(server);
        using HttpResponseMessage answer = await LoadAsync(node, query, Encoding.GetEncoding(encoding).GetBytes(Lines() + "{\"s\":\"é\"}"));
        Assert.Contains(said, await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        string sums = answer.IsSuccessStatusCode
            ? "concat_ws(chr(32), count(*), sum(n::INT), sum(length(s)), unicode(max(s)))"
            : "count(*)";
        string rows = await node.QueryAsync($"SELECT {sums} v FROM t");
        Assert.Matches(answer.IsSuccessStatusCode ? @"\b20001 199990000 20000001 233\b" : @"^\D*0\D*$", rows);
    }

    [Fact]
    public async Task A_long_file_with_a_mark_is_refused_at_an_early_line_although_its_sender_is_still_sending()
    {
        await using TestTables node = await TestTables.StartAsync(server);
        using HttpResponseMessage answer = await LoadAsync(node, "", Encoding.UTF8.GetBytes($"\uFEFF{{}}\n{{,}}\n{Lines()}{Lines()}"));
        Assert.Contains("Line 2: this is not valid JSON", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_file_is_loaded_whole_or_not_at_all_and_comes_back_through_parquet()
    {
        await using TestTables node = await TestTables.StartAsync(server);
        DirectoryInfo folder = Directory.CreateTempSubdirectory("cairn-load-");
        await File.WriteAllTextAsync(Path.Combine(folder.FullName, "good.csv"), "id;sold;price\na;18.01.2024;1.234,5\nb;03.02.2024;7\n");
        await File.WriteAllTextAsync(Path.Combine(folder.FullName, "bad.jsonl"), "{\"id\":\"c\",\"price\":1}\n{\"id\":\"\\n\"}\n");
        using Process shell = Process.Start(new ProcessStartInfo("bash", ["-c", """
            cairn sql import good.csv bad.jsonl --table t --timestamp-column sold --types 'price:decimal(8,2)' 2>&1; echo "exit $?"
            cairn sql 'FROM t' --format parquet > t.parquet && cairn sql import t.parquet --table u > /dev/null
            echo 'FROM u ORDER BY id; SELECT nothing FROM u' | cairn sql --format csv 2>&1
            """])
        {
            WorkingDirectory = folder.FullName,
            RedirectStandardOutput = true,
            Environment =
            {
                ["PATH"] = $"{AppContext.BaseDirectory}:{Environment.GetEnvironmentVariable("PATH")}",
                ["TABLES_ENDPOINT"] = node.Http.BaseAddress!.ToString(),
                ["TABLES_API_KEY"] = TestTables.WriteKey,
            },
        })!;
        string output = await shell.StandardOutput.ReadToEndAsync();
        folder.Delete(recursive: true);
        Assert.Contains("good.csv: Loaded 2 rows into t.\n  New columns: price decimal(8, 2).\n", output, StringComparison.Ordinal);
        Assert.Contains(
            "cairn sql: bad.jsonl: Line 2: An ID must be text without control characters.\nexit 1\n", output, StringComparison.Ordinal);
        Assert.Contains(
            "id,timestamp,price\na,2024-01-18T00:00:00Z,1234.50\nb,2024-02-03T00:00:00Z,7.00\ncairn", output, StringComparison.Ordinal);
        Assert.EndsWith("  SELECT nothing FROM u\n         ^\n", output, StringComparison.Ordinal);
        await node.ExpectAsync(400, "POST /v1/query?dry_run=true", "{'sql': 'DELETE FROM t'}");
        await node.ExpectAsync(
            403, "POST /iceberg/v1/namespaces/default/tables/t", "{'updates': [{'action': 'remove-snapshots'}]}",
                ("X-API-Key", TestTables.WriteKey));
        await node.ExpectAsync(403, "POST /v1/tables/t/load", "a\nb\n", ("X-API-Key", TestTables.ReadKey));
    }

    [Fact]
    public async Task A_preview_shows_types_and_first_rows_and_creates_nothing()
    {
        await using TestTables node = await TestTables.StartAsync(server);
        async Task<string> PreviewAsync(string file)
        {
            using HttpResponseMessage answer = await LoadAsync(node, "", Encoding.UTF8.GetBytes(file), "preview");
            return (await answer.Content.ReadAsStringAsync()).Replace('"', '\'');
        }

        Assert.Contains(
            "{'name':'sold','type':'date'}],'rows':[['a','2024-01-18T00:00:00Z','2024-02-13'],['b','2024-01-19T00:00:00Z',null]],",
            await PreviewAsync("id;timestamp;sold\na;18.01.2024;13.02.2024\nb;19.01.2024;\n"));
        string many = string.Concat(Enumerable.Repeat("{\"n\":1}\n", 30));
        Assert.Matches(@"'n','type':'string'}],'rows':\[(\[[^]]*,'1'],?){20}],'records_count':31", await PreviewAsync(many + "{\"n\":[]}"));
        Assert.Contains("Line 31: An ID must be text", await PreviewAsync(many + "{\"id\":\"\\n\"}"));
        await node.ExpectAsync(404, "GET /v1/tables/t");
        await node.ExpectAsync(403, "POST /v1/tables/t/preview", "a\nb\n", ("X-API-Key", TestTables.ReadKey));
    }

    /// <summary>20 MB, which is more than a node receives before it begins to read JSON.</summary>
    private static string Lines() =>
        string.Concat(Enumerable.Range(0, 20_000).Select(n => $"{{\"n\":{n},\"s\":\"{new string('x', 1000)}\"}}\n"));

    private static async Task<HttpResponseMessage> LoadAsync(TestTables node, string query, byte[] file, string action = "load")
    {
        using HttpRequestMessage request = new(HttpMethod.Post, $"/v1/tables/t/{action}{query}") { Content = new ByteArrayContent(file) };
        request.Headers.Add("X-API-Key", TestTables.WriteKey);
        return await node.Http.SendAsync(request);
    }
}

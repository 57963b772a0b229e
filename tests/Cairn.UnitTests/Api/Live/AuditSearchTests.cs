using System.Text;
using System.Text.Json;
using Cairn.Admin.Live;
using Cairn.Client.Admin;
using Cairn.Cluster.Questions;
using Cairn.Http.Tracing;
using Cairn.Telemetry.Audit;
using Xunit;

namespace Cairn.UnitTests.Api.Live;

public sealed class AuditSearchTests : IDisposable
{
    private static readonly string[] Nodes = ["a", "b", "c"];

    private readonly string _folder = Directory.CreateTempSubdirectory("cairn-audit-search").FullName;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Pages_give_each_record_once_and_in_order_while_files_grow_and_rotate(int seed)
    {
        Random random = new(seed);
        List<string> expected = [];
        for (int second = 0; second < 300; second++)
        {
            bool isWanted = random.Next(3) == 0;
            string file = Nodes[random.Next(4) % 3] + (second > 50 && random.Next(3) == 0 ? ".anonymous" : "");
            Append(file, Record(second, isWanted ? "wanted" : "other", padding: second % 97 == 0 ? 600_000 : 0));
            expected.InsertRange(0, isWanted ? [$"{second}"] : []);
            if (second is 100 or 200)
            {
                Array.ForEach(Nodes, node => File.Move(PathOf(node), $"{PathOf(node)}.20250101T000000.{second}Z"));
            }
        }

        List<string> found = [];
        AuditReport? page = null;
        for (int turn = 0; turn == 0 || page!.Next is not null; turn++)
        {
            page = await ReadAsync(new(new() { Bucket = "wanted" }, random.Next(1, 9)) { From = AuditPages.Decode(page?.Next) });
            found.AddRange(page.Requests.Select(request => request.Id));
            Assert.Equal(0, page.Lost);
            string node = Nodes[random.Next(3)];
            File.Move(PathOf(node), $"{PathOf(node)}.20260101T000000.{turn:000}Z");
            Append(node, Record(1000 + turn, "wanted"));
        }

        Assert.Equal(expected, found);
    }

    [Fact]
    public async Task Lost_and_damaged_records_are_counted_and_a_period_limits_the_search()
    {
        Append("a", Record(1) + Record(2) + """{"time":"1970-01-01T00:00:02Z","lostRecords":5}""" + "\n{\"cut\n" + Record(3) + "{\"half");
        AuditQuestion all = new(new RequestFilter(), 10);
        AuditReport page = await ReadAsync(all);
        Assert.Equal((3, 6), (page.Requests.Count, page.Lost));
        page = await ReadAsync(all with { Since = DateTimeOffset.FromUnixTimeSeconds(2), Until = DateTimeOffset.FromUnixTimeSeconds(3) });
        Assert.Equal("2", Assert.Single(page.Requests).Id);
    }

    [Fact]
    public async Task An_older_node_learns_that_it_cannot_search_a_node_with_an_overflow()
    {
        Append("a.anonymous", Record(1));
        Append("b", Record(2));
        AuditReport page = await ReadAsync(new(new RequestFilter(), 10), isOlder: true);
        Assert.Equal(("2", "a"), (Assert.Single(page.Requests).Id, Assert.Single(page.Missing)));
    }

    [Fact]
    public void A_damaged_line_is_lost_or_can_be_passed_on()
    {
        Random random = new(7);
        for (int turn = 0; turn < 3000; turn++)
        {
            byte[] line = Encoding.UTF8.GetBytes(Record(turn, padding: 8));
            line[random.Next(line.Length - 1)] = (byte)random.Next(256);
            (_, RequestReport? request, long lost) = AuditLineReader.Read(line, new RequestFilter(), "a");
            Assert.True(request is null || (lost == 0 && JsonSerializer.Serialize(request, LiveJson.Default.RequestReport).Length > 0));
        }
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static string Record(int second, string bucket = "any", int padding = 0) =>
        $$"""{"time":"{{DateTime.UnixEpoch.AddSeconds(second):O}}","requestID":"{{second}}","api":{"bucket":"{{bucket}}","""
        + $$""" "statusCode":200,"rx":0,"tx":0,"timeToResponseInNS":"10"},"more":"{{new string('x', padding)}}"}""" + "\n";

    private string PathOf(string node) => Path.Combine(_folder, node);

    private void Append(string node, string text) => File.AppendAllText(PathOf(node), text);

    private async Task<AuditReport> ReadAsync(AuditQuestion question, bool isOlder = false)
    {
        question = question with { KnowsOverflow = !isOlder };
        (string, AuditAnswer)[] answers = await Task.WhenAll(Nodes.Select(async node =>
        {
            AuditSearch search = new(new AuditFile(PathOf(node), null, TimeProvider.System), node) { MaxSearchedBytes = 1000 };
            return (node, await search.SearchAsync(question, TestContext.Current.CancellationToken));
        }));
        return AuditPages.Merge(new NodeAnswers<AuditAnswer>(answers, []), question, default);
    }
}

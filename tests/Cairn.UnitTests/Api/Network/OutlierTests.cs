using System.Globalization;
using Cairn.Admin.Network;
using Cairn.Client.Admin;
using Xunit;

namespace Cairn.UnitTests.Api.Network;

/// <summary>
/// Method: each letter is a node, and spaces separate zones. A fault such as "a* 5 1" adds 5 ms to the links from a, and
/// divides their throughput by 1. Each case runs with several seeds of noise.
/// </summary>
public sealed class OutlierTests
{
    private const int Seeds = 20;

    [Theory]
    [InlineData("abcd", "", "")]
    [InlineData("abcd", "ab 0.7 1, ba 0.7 1", "")]
    [InlineData("abcd", "ab 0 1.5", "")]
    [InlineData("abcd", "** 40 10", "")]
    [InlineData("abcd", "cb 0 10", "link throughput c b")]
    [InlineData("abcd", "bc 3 1, cb 3 1", "link latency b c")]
    [InlineData("abcd", "ab 0 4, cd 0 20", "link throughput c d; link throughput a b")]
    [InlineData("ab", "ba 0 10", "link throughput b a")]
    [InlineData("abc", "c* 0 10, *c 0 10", "node throughput c")]
    [InlineData("abcd", "b* 5 1, *b 5 1", "node latency b")]
    [InlineData("abcd", "*d 0 10", "node throughput d")]
    [InlineData("abcd", "a* 0 5, *a 0 5, b* 0 5, *b 0 5, ac 0 9, ad 0 9", "node throughput a; node throughput b")]
    [InlineData("abcdefgh", "h* 0 5, ab 0 50", "node throughput h; link throughput a b")]
    [InlineData("abcdefgh", "ab 0 5, ac 0 50", "link throughput a c; link throughput a b")]
    [InlineData("abc def", "", "")]
    [InlineData("ab cd ef", "", "")]
    [InlineData("abc d", "", "")]
    [InlineData("abc def", "ae 0 3", "link throughput a e")]
    [InlineData("abc def", "ab 5 1, ba 5 1", "link latency a b")]
    [InlineData("abc def", "e* 5 1, *e 5 1", "node latency e")]
    [InlineData("ab cd", "cd 5 1, dc 5 1", "link latency c d")]
    [InlineData("a b c", "ac 90 1, ca 90 1", "link latency a c")]
    public void Only_links_and_nodes_that_are_much_slower_than_their_like_are_outliers(string nodes, string faults, string expected)
    {
        for (int seed = 0; seed < Seeds; seed++)
        {
            IEnumerable<string> found = Judge(nodes, faults, seed).Outliers
                .Select(outlier => $"{outlier.Kind} {outlier.Metric} {string.Join(' ', outlier.Nodes)}");
            Assert.Equal(expected.Split("; ", StringSplitOptions.RemoveEmptyEntries).Order(), found.Order());
        }
    }

    [Theory]
    [InlineData("a", "", "This store has a single node")]
    [InlineData("ab", "", "No link or node is an outlier. There are no comparable links for 2 of the 2 links")]
    [InlineData("abcd", "ab 0 4, cd 0 20", "The link from c to d is slow: the throughput is ")]
    [InlineData("abcd", "ab 9 1, ba 9 1", "The link between a and b is slow: a round trip takes 9.")]
    [InlineData("abcd", "b* 0 9", "The node b is slow when it sends, on its links with 3 nodes: ")]
    [InlineData("abcd", "*b 0 9", "The node b is slow when it receives, ")]
    public void The_summary_names_the_worst_outlier_or_says_that_there_is_none(string nodes, string faults, string start) =>
        Assert.StartsWith(start, Judge(nodes, faults, seed: 1).Summary, StringComparison.Ordinal);

    private static NetworkReport Judge(string nodes, string faults, int seed)
    {
        Random random = new(seed);
        Dictionary<string, string> zones = nodes.Split(' ')
            .SelectMany(zone => zone.Select(node => (node.ToString(), zone)))
            .ToDictionary();
        string[][] rules = [.. faults.Split(", ", StringSplitOptions.RemoveEmptyEntries).Select(fault => fault.Split(' '))];
        NetworkLink[] links = [.. zones.Keys.SelectMany(_ => zones.Keys, (source, target) => (From: source, To: target))
            .Where(pair => pair.From != pair.To)
            .Select(pair => CreateLink(pair.From, pair.To))];
        return NetworkReports.Compute(links, links, new Dictionary<string, string>(), zones, DateTimeOffset.UnixEpoch);

        NetworkLink CreateLink(string from, string to)
        {
            bool isFar = zones[from] != zones[to];
            double ms = (isFar ? 30 : 0.05) + (0.2 * random.NextDouble());
            double rate = (isFar ? 1e8 : 1e9) * (0.8 + (0.2 * random.NextDouble()));
            foreach (string[] rule in rules.Where(rule => Matches(rule[0][0], from) && Matches(rule[0][1], to)))
            {
                ms += double.Parse(rule[1], CultureInfo.InvariantCulture);
                rate /= double.Parse(rule[2], CultureInfo.InvariantCulture);
            }

            return new NetworkLink(from, to, ms, (long)rate);
        }

        static bool Matches(char pattern, string node) => pattern == '*' || pattern == node[0];
    }
}

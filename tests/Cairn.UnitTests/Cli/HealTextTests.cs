using Cairn.Admin.Status;
using Cairn.Cli.Output;
using Cairn.Client.Admin;
using Cairn.Objects.Checks;
using Cairn.Objects.Jobs;
using Xunit;

namespace Cairn.UnitTests.Cli;

public sealed class HealTextTests
{
    private static readonly CheckReport Ended = new()
    {
        Request = new() { Id = "check", Verifies = true }, Started = DateTimeOffset.UnixEpoch,
    };

    [Fact]
    public void Damage_that_one_node_found_is_named_once_beside_the_sums_of_all_nodes()
    {
        CheckReport healthy = Ended with { Contents = new() { Intact = 5, CustomerKey = 2, DamagedVersions = [] } };
        CheckReport damaged = Ended with
        {
            Unrepaired = 2,
            UnrepairedNames = ["photos/a.jpg"],
            Contents = new() { Intact = 1, Damaged = 2, DamagedVersions = [new("photos", "a.jpg", "v1", IsContentWrong: false)] },
        };
        Assert.EndsWith(
            """

            Damaged: photos/a.jpg (version v1): its shards contradict each other
            The node logs list the other damaged versions (1).
            Version contents: 6 intact, 2 damaged, 2 not compared
              2 encrypted with a client's key (SSE-C)
            Not healthy. Upload the damaged objects again, delete their damaged versions, and check again.
            If the store is a site, first read 'Wrong copies at a site' in the manual: a delete also removes the good copies.

            """.Insert(0, "\n"),
            Render(healthy, damaged, Ended),
            StringComparison.Ordinal);
    }

    [Fact]
    public void Verification_that_an_older_node_started_says_that_no_contents_were_compared() =>
        Assert.Contains("Contents were not compared", Render(Ended), StringComparison.Ordinal);

    private static string Render(params CheckReport[] checks)
    {
        HealReport report = JobReports.OfCheck([.. checks.Select((check, index) => new NodeJobs($"node{index}", [], check))])!;
        using StringWriter output = new();
        HealText.Write(report, output);
        return output.ToString();
    }
}

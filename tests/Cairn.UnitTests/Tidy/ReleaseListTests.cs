using System.Globalization;
using Cairn.Cluster.Transport;
using Xunit;

namespace Cairn.UnitTests.Tidy;

/// <summary>Every wire version must be supported for as long as its release is, so a release adds at most one.</summary>
public sealed class ReleaseListTests
{
    private static readonly string[] Releases =
    [
        .. Repository.Read("RELEASES.txt").Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(line => !line.StartsWith('#')),
    ];

    [Fact]
    public void Every_release_has_a_version_a_commit_and_a_wire_version() =>
        Assert.All(Releases, release => Assert.Matches(@"^\d+\.\d+\.\d+ +[0-9a-f]{7,40} +\d+$", release));

    [Fact]
    public void The_code_adds_at_most_one_wire_version_to_the_last_release()
    {
        int released = int.Parse(Releases[^1].Split(' ')[^1], CultureInfo.InvariantCulture);
        int newest = ProtocolRange.Current.Newest;
        Assert.True(
            newest == released || newest == released + 1,
            $"The code speaks wire version {newest}, but the last release in RELEASES.txt speaks {released}. "
                + $"Give every change since that release the version {released + 1}.");
    }
}

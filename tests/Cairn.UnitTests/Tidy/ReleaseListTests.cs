using System.Globalization;
using System.Reflection;
using Cairn.Cluster.Transport;
using Xunit;

namespace Cairn.UnitTests.Tidy;

/// <summary>Every wire version must be supported for as long as its release is, so a release adds at most one.</summary>
public sealed class ReleaseListTests
{
    // The number of features in ProtocolRange that have been released. Raise it only when you record a release.
    private const int ReleasedFeatureCount = 24;

    private static readonly byte[] FeatureVersions =
    [
        .. typeof(ProtocolRange).GetFields(BindingFlags.Public | BindingFlags.Static)
            .Where(feature => feature.IsLiteral && feature.Name != nameof(ProtocolRange.OldestSupported))
            .Select(feature => (byte)feature.GetRawConstantValue()!),
    ];

    private static readonly string[] Releases =
    [
        .. Repository.Read("RELEASES.txt").Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(line => !line.StartsWith('#')),
    ];

    private static string[] LastRelease => Releases[^1].Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static int ReleasedWireVersion => int.Parse(LastRelease[2], CultureInfo.InvariantCulture);

    [Fact]
    public void Every_release_has_a_version_a_commit_and_a_wire_version() =>
        Assert.All(Releases, release => Assert.Matches(@"^\d+\.\d+\.\d+ +[0-9a-f]{7,40} +\d+$", release));

    [Fact]
    public void The_code_adds_at_most_one_wire_version_to_the_last_release()
    {
        int released = ReleasedWireVersion;
        int newest = ProtocolRange.Current.Newest;
        Assert.True(
            newest == released || newest == released + 1,
            $"The code speaks wire version {newest}, but the last release in RELEASES.txt speaks {released}. "
                + $"Give every change since that release the version {released + 1}.");
    }

    [Theory]
    [InlineData("node")]
    [InlineData("cluster")]
    public void The_last_release_has_a_stored_sample(string kind) => TidyAssert.None(
        from ending in (string[])["tar.xz", "json"]
        let path = $"tests/Cairn.SystemTests/Releases/{LastRelease[1]}/{kind}.{ending}"
        where !Repository.Exists(path)
        select $"{path} is missing. Run tests/Cairn.SystemTests/Releases/make.sh with a build of that release.");

    /// <summary>Not checked: a new feature that reuses the constant of an older one.</summary>
    [Fact]
    public void No_feature_joins_a_released_wire_version()
    {
        int count = FeatureVersions.Count(version => version <= ReleasedWireVersion);
        Assert.True(
            count == ReleasedFeatureCount,
            $"ProtocolRange has {count} features up to wire version {ReleasedWireVersion}, but the last release had "
                + $"{ReleasedFeatureCount}. Give a new feature the version {ReleasedWireVersion + 1}. "
                + $"If you are recording a release, update {nameof(ReleasedFeatureCount)}.");
    }

    [Fact]
    public void The_code_speaks_the_wire_version_of_its_newest_feature() =>
        Assert.Equal(FeatureVersions.Max(), ProtocolRange.Current.Newest);
}

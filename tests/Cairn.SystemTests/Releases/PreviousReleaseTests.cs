using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Releases;

/// <summary>The case of <see cref="RollingUpdateTests"/> that every change must pass.</summary>
[Collection(AloneGroup.Name)]
[Trait("suite", "system")]
public sealed class PreviousReleaseTests
{
    [Fact]
    public Task Four_nodes_are_upgraded_from_the_previous_release_without_a_failed_request()
    {
        (string commit, string version, _) = RollingUpdateTests.Releases[^1];
        return RollingUpdateTests.UpdateAndRollBackAsync(commit, version);
    }
}

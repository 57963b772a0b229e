using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Installation;

[Collection(TestingFeed.Collection)]
[Trait("suite", "release")]
public sealed class AspirePackageTests
{
    [Fact]
    public async Task The_sample_and_the_consumer_tests_pass_with_the_packed_package()
    {
        using ScratchFolder scratch = new();
        await BuiltPackages.CallAsync(
            "tests/Cairn.SystemTests/Installation/AspireConsumer/run.sh \"$@\"", scratch.Location, CairnExecutable.FilePath);

        Assert.Contains("result=\"Pass\"", File.ReadAllText(scratch.Combine("Photos.Tests.xml")), StringComparison.Ordinal);
        Assert.Contains("result=\"Pass\"", File.ReadAllText(scratch.Combine("AspireConsumer.xml")), StringComparison.Ordinal);
    }
}

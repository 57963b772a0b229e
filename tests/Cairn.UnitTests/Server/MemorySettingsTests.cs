using Cairn.Drives.Os;
using Cairn.Primitives.Memory;
using Cairn.Server.Options;
using Xunit;

namespace Cairn.UnitTests.Server;

public sealed class MemorySettingsTests
{
    [Theory]
    [InlineData("512MiB")]
    [InlineData("512Mi")]
    [InlineData("512m")]
    [InlineData(" 512 MB ")]
    [InlineData("0.5G")]
    [InlineData("536870912")]
    public void A_size_is_written_as_for_Docker_or_Kubernetes(string text) =>
        Assert.Equal(new MemoryLimit(512 << 20, MemorySource.Setting), Read(text, problem => Assert.Fail(problem)));

    [Theory]
    [InlineData("512")]
    [InlineData("255MiB")]
    [InlineData("-1G")]
    [InlineData("50%")]
    public void Anything_else_is_refused_with_an_example(string text)
    {
        List<string> problems = [];
        Read(text, problems.Add);
        Assert.Contains("such as 512MiB", Assert.Single(problems), StringComparison.Ordinal);
    }

    [Fact]
    public void The_setting_cannot_raise_the_limit_of_the_system() =>
        Assert.Equal(SystemMemory.FindLimit(), Read("999999999999999999T", problem => Assert.Fail(problem)));

    private static MemoryLimit Read(string text, Action<string> refuse) =>
        MemorySettings.Read(ServerOptions.ReadOnly([MemorySettings.Memory], _ => text, _ => null), refuse);
}

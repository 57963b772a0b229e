using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Peers;

[Trait("suite", "interop")]
[Collection(AloneGroup.Name)]
public sealed class FrameTests
{
    [Fact]
    public async Task A_frame_comes_back_as_it_was_written() =>
        Assert.Equal("ok", (await AnalystScript.RunAsync("frames.py")).Trim());
}

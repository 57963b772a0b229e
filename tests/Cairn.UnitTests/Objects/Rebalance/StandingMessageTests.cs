using Cairn.Cluster.Transport;
using Cairn.Objects.Formation;
using Cairn.Objects.Layout;
using Xunit;

namespace Cairn.UnitTests.Objects.Rebalance;

public sealed class StandingMessageTests
{
    private static readonly NodeStanding Moving = new("n", 7, 6, new MoveCounts(1, 2, 3, TimeSpan.FromMilliseconds(4)));

    [Fact]
    public void Standing_without_a_change_of_the_code_has_the_bytes_of_wire_version_21()
    {
        using Frame frame = FormationMessages.EncodeStanding(Moving);
        Assert.Equal([1, (byte)'n', 7, 6, 1, 2, 3, 4], frame.Payload.ToArray());
        Assert.Equal(Moving, FormationMessages.DecodeStanding(frame.Payload));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("free space")]
    public void Standing_carries_the_progress_of_a_change_of_the_code(string? waitsFor)
    {
        NodeStanding standing = Moving with
        {
            Progress = Moving.Progress with { Recoding = new RecodeCounts(5, 1L << 40, 1, waitsFor) },
        };
        using Frame frame = FormationMessages.EncodeStanding(standing);
        Assert.Equal(standing, FormationMessages.DecodeStanding(frame.Payload));
        Assert.Throws<MessageFormatException>(() => FormationMessages.DecodeStanding(frame.Payload[..^1]));
    }
}

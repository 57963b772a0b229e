using Cairn.Cluster.Topology;
using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Objects.Formation;
using Cairn.Primitives.Ids;
using Xunit;

namespace Cairn.UnitTests.Objects.Formation;

/// <summary>The zone of a node, in its settings and on the wire.</summary>
public sealed class NodeDescriptionTests
{
    private static readonly DriveId Drive = new(new Guid(1, 2, 3, new byte[8]));

    private static readonly NodeDescription Node = new("a:9000", new ClusterArguments(["http://a:9000/d"], []), [Drive])
    {
        Zone = "eu-west-1a",
        Usages = new Dictionary<DriveId, DriveUsage> { [Drive] = new(1L << 40, 1L << 30) },
    };

    [Fact]
    public void Current_node_receives_the_zone_and_the_sizes()
    {
        NodeDescription received = Send(ProtocolRange.OldestSupported);
        Assert.Equal(Node.Zone, received.Zone);
        Assert.Equal(Node.Usages, received.Usages);
    }

    [Fact]
    public void Location_is_sent_only_to_a_node_that_knows_it()
    {
        DriveUsage usage = new(2, 1) { Location = new DriveLocation("/d", "m/8:1", "m/8:1", ["m/sda"]) };
        NodeDescription node = Node with { Usages = new Dictionary<DriveId, DriveUsage> { [Drive] = usage } };
        Assert.Equivalent(usage.Location, Send(ProtocolRange.WithRecovery, node).Usages[Drive].Location, strict: true);
        Assert.Null(Send(ProtocolRange.OldestSupported, node).Usages[Drive].Location);
    }

    [Theory]
    [InlineData("us-east-1a", true)]
    [InlineData("Rack_7.b", true)]
    [InlineData("007", true)]
    [InlineData("rack 1", false)]
    [InlineData("a=b", false)]
    [InlineData("a\nb", false)]
    [InlineData("0123456789012345678901234567890123456789012345678901234567890123", false)]
    public void Zone_is_valid_if_it_could_be_a_label(string zone, bool isValid) =>
        Assert.Equal(isValid, ZoneName.IsValid(zone));

    private static NodeDescription Send(byte version, NodeDescription? node = null)
    {
        using Frame frame = FormationMessages.EncodeDescription(node ?? Node, version);
        return FormationMessages.DecodeDescription(frame.Payload);
    }
}

using System.Text;
using Cairn.Cluster.Transport;
using Cairn.Drives.Registers;
using Cairn.Objects;
using Cairn.Objects.Changes;
using Cairn.Objects.Engine;
using Cairn.Objects.Records;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Simulation;
using Cairn.UnitTests.Objects.Commit;
using Cairn.UnitTests.Objects.Rebalance;
using Cairn.UnitTests.Tidy;
using Xunit;

namespace Cairn.UnitTests.Objects.Records;

public sealed class PackedSegmentTests
{
    private static readonly ChangeNote[] Changes =
    [
        .. Enumerable.Range(1, 100).Select(number => new ChangeNote(
            RegisterKey.Of(RegisterSpace.Objects, new BucketId(7), Encoding.ASCII.GetBytes($"photos/2026/{number}.jpg")),
            VersionId.Null,
            new Ballot((ulong)number << 16, 9),
            ChangeKind.Put)),
    ];

    private static readonly byte[] Plain = ChangeSegmentCodec.Encode(Changes);

    // Other releases of Brotli may pack the same bytes in another way, so the golden file is only read.
    [Fact]
    public void Golden_segment_is_read_as_ever() => Assert.Equal(
        Changes,
        ChangeSegmentCodec.Decode(
            File.ReadAllBytes(Path.Combine(Repository.Root, "tests", "Cairn.UnitTests", "Objects", "Records", "changes.v2.golden"))));

    [Fact]
    public void Similar_changes_shrink_to_a_quarter_and_come_back()
    {
        byte[] packed = ChangeSegmentCodec.Pack(Plain);
        Assert.InRange(packed.Length, 1, Plain.Length / 4);
        Assert.Equal(Changes, ChangeSegmentCodec.Decode(packed));
    }

    [Fact]
    public void Bytes_that_do_not_shrink_stay_as_they_are()
    {
        byte[] noise = new byte[4096];
        new SimRandom(1).Fill(noise);
        Assert.Same(noise, ChangeSegmentCodec.Pack(noise));
    }

    [Fact]
    public void Damaged_segment_is_read_or_refused_by_name_and_a_short_one_is_refused()
    {
        byte[] packed = ChangeSegmentCodec.Pack(Plain);
        SimRandom random = new(1);
        for (int size = 0; size < packed.Length; size++)
        {
            Assert.Throws<RecordFormatException>(() => ChangeSegmentCodec.Decode(packed.AsSpan(0, size)));
            for (int round = 0; round < 10; round++)
            {
                byte[] damaged = [.. packed];
                damaged[size] = (byte)random.Next(256);
                Assert.True(Record.Exception(() => ChangeSegmentCodec.Decode(damaged)) is null or RecordFormatException);
            }
        }
    }

    [Theory]
    [InlineData(ProtocolRange.WithSites, 1)]
    [InlineData(ProtocolRange.WithPackedSegments, 2)]
    public void Segments_are_packed_only_when_every_node_reads_them(byte version, byte format) => QuorumFixture.Run(4, async store =>
    {
        store.Engine.TakeLayout(store.Engine.Layout.Demand(version), []);
        ChangeSegments segments = new(store.Engine, new VersionRequirement(store.Engine, new LayoutOfOne(store.Engine.Layout)));
        Assert.Equal(ObjectError.None, await segments.CreateAsync(1, Changes, default));
        RegisterKey first = RegisterKey.Of(RegisterSpace.Changes, default, "0000000000000001"u8);
        Assert.Equal(format, (await store.Engine.Quorum.ReadAsync(first, VersionId.Null, false, default)).Demand().Slot!.Body.Span[0]);
    });
}

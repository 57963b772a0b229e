using Cairn.Drives.Index;
using Cairn.Drives.Reading;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Disks;
using Xunit;
using static Cairn.TestSupport.Drives.DriveFixture;

namespace Cairn.UnitTests.Drives;

public sealed class RegisterListingTests
{
    // A drive of many millions of registers would look for longer than anybody waits.
    [Fact]
    public void Listing_that_finds_nothing_for_long_tells_how_far_it_has_come()
    {
        const int Registers = 45_000;
        World world = new(1);
        world.Run(async () =>
        {
            SimIndex index = await SimIndex.OpenAsync(new SimDisk(world, "disk").Mount(), world.Root);
            IndexBatch batch = new();
            StoredEntry entry = new(new(1, 1), IsCommitted: true, HasInline: false, EntryValue.Of(NullEntry(new(1, 1), "v")));
            for (int i = 0; i < Registers; i++)
            {
                RegisterKey key = Key(i.ToString("x8", null));
                batch.Put(IndexFamily.Heads, key.Encoded, new RegisterHead { Entries = [entry] }.Encode(key.Encoded.Span));
            }

            await index.WriteAsync(batch);
            ListRequest request = new()
            {
                Space = RegisterSpace.Objects, Bucket = Bucket, AllVersions = true, Partitions = PartitionFilter.Of([]), Limit = 1000,
            };
            int calls = 1;
            for (ListReply reply = Run(index, request); !reply.IsEnd; reply = Run(index, request), calls++)
            {
                request = request with { From = (byte[])[.. Assert.Single(reply.Rows).Name.Span, 0] };
            }

            Assert.Equal(3, calls);
            await index.DisposeAsync();
        });
    }

    private static ListReply Run(SimIndex index, ListRequest request) =>
        new RegisterListing(index, request, isVoting: true, new LossState()).Run();
}

using Cairn.Cluster.Transport;
using Cairn.Drives;
using Cairn.Drives.Shards;
using Cairn.Primitives.Ids;
using Cairn.TestSupport.Drives;
using Cairn.TestSupport.Links;
using Cairn.TestSupport.Simulation;
using Cairn.TestSupport.Simulation.Disks;
using Cairn.TestSupport.Simulation.Network;
using Xunit;
using static Cairn.TestSupport.Drives.DriveFixture;

namespace Cairn.UnitTests.Drives;

/// <summary>Counts the reads that one shard costs a slow device.</summary>
public sealed class ReadWindowsTests
{
    private const int Chunk = ShardLayout.ChunkSize;
    private const int Window = ReadWindows.Chunks * Chunk;

    private static readonly DataId Data = new(1, 2);

    [Fact]
    public void Any_range_costs_one_read_for_each_window_and_only_its_chunks() => Run(18 << 20, async (drive, file) =>
    {
        byte[] content = Bytes(18 << 20);
        Random random = new(1);
        for (int round = 0; round < 40; round++)
        {
            int length = random.Next(1, content.Length >> (round % 4 * 3));
            int start = random.Next(content.Length - length);
            file.DeviceReads = [];
            byte[] read = await ReadAsync(drive.Drive, start, length, step: random.Next(Chunk / 2, 1 << 20));

            Assert.True(content.AsSpan(start, length).SequenceEqual(read));
            long chunks = ShardLayout.ChunkCount(start + length) - (start / Chunk);
            Assert.InRange(file.DeviceReads.Count, 1, 1 + (length / Window));
            Assert.InRange(file.DeviceReads.Sum(one => one.Length), length, ShardLayout.FileSize(chunks * Chunk));
        }
    });

    [Fact]
    public void Scrub_reads_a_shard_in_windows() => Run(2 * Window, async (drive, file) =>
    {
        ShardFiles files = new(new SimFiles(drive.Disk.Mount()), drive.World.Root.Work);
        await Expect.Ok(ShardCheck.ReadWholeAsync(files, Data, 2 * Window, default));
        Assert.Equal(2, file.DeviceReads!.Count);
    });

    [Theory]
    [InlineData(ProtocolRange.WithRecovery, 1)]
    [InlineData(ProtocolRange.WithRecovery - 1, 4)]
    public void Peer_announces_its_range_if_both_can(int version, int reads) => Run(1 << 20, async (drive, file) =>
    {
        SimNetwork network = new(drive.World);
        TransportParts parts = LinkEnds.Parts(drive.World.Root);
        TransportParts server = parts with { Identity = new("server", 1, new ProtocolRange(1, (byte)version)) };
        NodeLink link = new(LinkEnds.Address, network.TransportOf(drive.World.Root, new("client", 1)), parts);
        await using RemoteDriveFixture remote =
            await RemoteDriveFixture.StartAsync(drive, server, network.Listen(LinkEnds.Address), link, parts);

        await ReadAsync(remote.Drive, Chunk, 8 * Chunk, step: 2 * Chunk);
        Assert.Equal(reads, file.DeviceReads!.Count);
        Assert.Equal(8 * ShardLayout.FrameSize, file.DeviceReads.Sum(read => read.Length));
    });

    [Fact]
    public void Damage_fails_only_the_reads_that_touch_it() => Run(4 * Chunk, async (drive, file) =>
    {
        file.LoseSector(file.Length - 1);
        file.Flip(20, 1);
        await using IShardReader reader = await Expect.Ok(drive.Drive.OpenShardAsync(Data, default));
        Assert.Empty(file.DeviceReads!);
        await Expect.Ok(reader.ReadAsync(Chunk, new byte[Chunk], default));
        await Expect.Fault(DriveFault.Io, reader.ReadAsync(3 * Chunk, new byte[1], default));
        await Expect.Fault(DriveFault.Corrupt, reader.ReadAsync(5, new byte[1], default));
    });

    private static async Task<byte[]> ReadAsync(IDrive drive, int start, int length, int step)
    {
        await using IShardReader reader = await Expect.Ok(drive.OpenShardAsync(Data, default));
        reader.LimitReadAhead(start + length);
        byte[] read = new byte[length];
        for (int at = 0; at < length; at += step)
        {
            await Expect.Ok(reader.ReadAsync(start + at, read.AsMemory(at, Math.Min(step, length - at)), default));
        }

        return read;
    }

    private static void Run(int length, Func<SimDriveFixture, SimInode, Task> scenario)
    {
        World world = new(1);
        world.Run(async () =>
        {
            await using SimDriveFixture drive = await SimDriveFixture.StartAsync(world);
            await drive.SealShardAsync(Data, Bytes(length));
            await drive.PutAsync(Key("k"), NullEntry(drive.NextBallot(), "v", Data));
            SimInode file = drive.Disk.Names.Find(ShardFiles.PathOf(Data))!;
            file.DeviceReads = [];
            await scenario(drive, file);
        });
    }
}

using Cairn.SystemTests.Harness;

namespace Cairn.SystemTests.Lifecycle;

/// <summary>A node can go back to a build with RocksDB 7.8, whose library Debian 12 has as well.</summary>
/// <remarks>
/// What is tried is the library, not the older build: RocksDB is what decides which of its files it reads. Every stop
/// flushes, and from the fourth file of a family on they are compacted, so that all kinds of files are there.
/// </remarks>
[Trait("suite", "release")]
public sealed class OlderRocksDbTests
{
    private const int Restarts = 6;

    [Fact]
    public async Task What_a_node_wrote_is_read_and_continued_by_RocksDB_7_8_and_back()
    {
        string? library = Directory.EnumerateFiles("/usr/lib", "librocksdb.so.7.8", new EnumerationOptions
        {
            RecurseSubdirectories = true,
            MaxRecursionDepth = 1,
            IgnoreInaccessible = true,
        }).FirstOrDefault();
        Assert.True(library is not null, "Needs RocksDB 7.8 (Debian 12: librocksdb7.8).");
        library = new FileInfo(library).ResolveLinkTarget(returnFinalTarget: true)?.FullName ?? library;
        await using ProcessNode node = await ProcessNode.StartNewAsync();
        StoredObjects objects = new(node);
        await objects.CreateBucketAsync();
        for (int i = 0; i < Restarts; i++)
        {
            await objects.WriteAsync($"own{i}", 2);
            Assert.Equal(0, await node.StopAsync());
            await node.StartAsync();
        }

        await objects.DeleteAsync("own0");
        Assert.Equal(0, await node.StopAsync());

        await using ProcessNode older = ProcessNode.Prepare(new ProcessNodeOptions
        {
            Environment = new Dictionary<string, string> { ["CAIRN_ROCKSDB_LIBRARY"] = library },
        });
        older.DriveArguments = node.DriveFolders;
        await older.StartAsync();
        Assert.Contains(library, older.ReadLoadedFiles());
        objects.Via = older;
        await objects.VerifyAsync();
        await objects.WriteAsync("older", 2);
        await objects.DeleteAsync("own1");
        Assert.Equal(0, await older.StopAsync());

        await node.StartAsync();
        Assert.DoesNotContain(library, node.ReadLoadedFiles());
        objects.Via = node;
        await objects.VerifyAsync();
    }
}

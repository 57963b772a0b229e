using System.Text;
using Cairn.Drives.Index;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Os;
using Cairn.Drives.Salvage;
using Xunit;

namespace Cairn.UnitTests.Salvage;

public sealed class TolerantScanTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("cairn-salvage-test-");

    [Theory]
    [InlineData(0)]
    [InlineData(30, 60)]
    public async Task A_scan_lists_exactly_the_rows_outside_the_damaged_blocks(params int[] damagedPercents)
    {
        using RocksDbEnvironment environment = new(new RocksDbSizes());
        using DriveThreads threads = new("test", 1, 64);
        RocksDbSettings Settings(RocksDbMode mode) =>
            new() { Environment = environment, Path = _folder.FullName, Mode = mode };
        byte[][] keys =
            [.. Enumerable.Range(0, 2000).Select(number => Encoding.UTF8.GetBytes($"o/photos/{number:D5}"))];
        await using (RocksDbIndex written = await RocksDbIndex.OpenAsync(Settings(RocksDbMode.Create), threads))
        {
            Random random = new(1);
            IndexBatch batch = new();
            foreach (byte[] key in keys)
            {
                byte[] value = new byte[200];
                random.NextBytes(value);
                batch.Put(IndexFamily.Heads, key, value);
            }

            await written.WriteAsync(batch);
        }

        string table = _folder.GetFiles("*.sst").MaxBy(file => file.Length)!.FullName;
        byte[] bytes = File.ReadAllBytes(table);
        Array.ForEach(damagedPercents, percent => bytes[bytes.Length * percent / 100] ^= 1);
        File.WriteAllBytes(table, bytes);
        await using RocksDbIndex index = await RocksDbIndex.OpenAsync(Settings(RocksDbMode.ReadOnly), threads);
        List<byte[]> readable = [];
        foreach (byte[] key in keys)
        {
            if (await Record.ExceptionAsync(async () => await index.GetAsync(IndexFamily.Heads, key)) is null)
            {
                readable.Add(key);
            }
        }

        TolerantScan scan = new(index, new IndexRange(IndexFamily.Heads, "o"u8.ToArray(), "p"u8.ToArray()), _ => { });

        Assert.InRange(readable.Count, keys.Length / 2, keys.Length - 1);
        Assert.Equal(readable.Select(Encoding.UTF8.GetString), scan.ListKeys().Select(Encoding.UTF8.GetString));
    }

    public void Dispose() => _folder.Delete(recursive: true);
}

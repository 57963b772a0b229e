using Cairn.Drives.Index;
using Cairn.Drives.Index.Log;
using Cairn.Drives.Mounting;
using Cairn.Drives.Os;
using Cairn.Drives.Records;
using Cairn.Drives.Registers;
using Cairn.TestSupport.Drives;
using Xunit;

namespace Cairn.UnitTests.Drives;

public sealed class RepeatedHeadTests
{
    private const int BlockBytes = 4096;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(RegisterSpace.Buckets)]
    [InlineData(RegisterSpace.Documents)]
    public async Task A_repair_keeps_a_head_whose_block_of_the_log_is_zeroed(RegisterSpace space)
    {
        RegisterKey key = DriveFixture.Key("shared", space);
        await using CopiedDrive drive = new(hasWalDirectory: false);
        await drive.ReopenAsync();
        await drive.PutAsync(key, DriveFixture.NullEntry(drive.NextBallot(), "created"));
        for (int number = 0; number < 10; number++)
        {
            await drive.PutAsync(DriveFixture.Key($"object {number}"), DriveFixture.NullEntry(drive.NextBallot(), new string('x', 200)));
        }

        drive.Copy();
        await drive.SwitchToCopyAsync();
        string log = Assert.Single(drive.List("log-*"));
        byte[] bytes = await File.ReadAllBytesAsync(log, Token);
        bytes.AsSpan(0, BlockBytes).Clear();
        await File.WriteAllBytesAsync(log, bytes, Token);

        IndexRepairResult result = await DriveRepair.RunAsync(drive.Folder, [], static (_, _) => { }, static _ => { }, Token);

        Assert.NotEmpty(result.Losses.Records);
        await using OfflineDrive repaired = await OfflineDrive.OpenAsync(drive.Folder);
        byte[]? head = await repaired.Index.GetAsync(IndexFamily.Heads, key.Encoded);
        Assert.NotNull(head);
        Assert.Equal("created", DriveFixture.Show(RegisterHead.Decode(key.Encoded.Span, head).ToRegisterEntries()));
    }

    [Fact]
    public async Task No_block_before_the_last_record_holds_the_only_change_of_a_bucket()
    {
        await using RocksDbIndexFixture fixture = await RocksDbIndexFixture.StartAsync();
        Dictionary<IndexKey, byte[]?> expected = await WriteAsync(fixture, new Random(1));
        NumberedFiles files = new(fixture.Folder, IndexLog.FilePrefix);
        string path = Path.Combine(fixture.Folder, files.NameOf(Assert.Single(files.List())));
        byte[] whole = await File.ReadAllBytesAsync(path, Token);
        long lastRecord = LogReader.Check(files, files.List()).LastRecordOffset;
        using ScratchDrives scratch = new(1);
        for (int start = 0; start + BlockBytes <= lastRecord; start += 256)
        {
            byte[] damaged = [.. whole];
            damaged.AsSpan(start, BlockBytes).Clear();
            await File.WriteAllBytesAsync(Path.Combine(scratch.Root, Path.GetFileName(path)), damaged, Token);

            Dictionary<IndexKey, byte[]?> found = Replay(new NumberedFiles(scratch.Root, IndexLog.FilePrefix));

            Assert.All(expected, head => Assert.Equal(head.Value, found[head.Key]));
        }

        // The repetition has ended with the large record.
        Assert.Equal(-1, whole.AsSpan((int)lastRecord).IndexOf("bucket"u8));
    }

    private static async Task<Dictionary<IndexKey, byte[]?>> WriteAsync(RocksDbIndexFixture fixture, Random random)
    {
        Dictionary<IndexKey, byte[]?> buckets = [];
        for (int step = 0; step < 60; step++)
        {
            IndexBatch batch = new();
            IndexKey key = new(IndexFamily.Heads, DriveFixture.Key($"bucket {random.Next(10)}", RegisterSpace.Buckets).Encoded);
            int choice = step < 57 ? random.Next(8) : int.MaxValue;
            if (choice == 0)
            {
                buckets[key] = null;
                batch.Delete(key.Family, key.Bytes);
            }
            else if (choice < 3)
            {
                buckets[key] = DriveFixture.Bytes(100, (byte)step);
                batch.Put(key.Family, key.Bytes, buckets[key]);
            }

            int size = step == 57 ? BlockBytes : random.Next(1, 600);
            batch.Put(IndexFamily.Heads, DriveFixture.Key("object").Encoded, DriveFixture.Bytes(size));
            await fixture.Index.WriteAsync(batch);
        }

        return buckets;
    }

    private static Dictionary<IndexKey, byte[]?> Replay(NumberedFiles files)
    {
        Dictionary<IndexKey, byte[]?> rows = [];
        new LogReader(files).Run(files.List(), (record, size) =>
        {
            using (record)
            {
                foreach (IndexChange change in LogRecord.Decode(record.Memory[LogRecord.HeaderSize..size]))
                {
                    rows[new IndexKey(change.Family, change.Key.ToArray())] = change.IsDelete ? null : change.Value.ToArray();
                }
            }
        });
        return rows;
    }
}

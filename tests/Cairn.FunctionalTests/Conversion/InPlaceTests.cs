using System.Net;
using Amazon.S3;
using Cairn.FunctionalTests.Hosting;
using Cairn.Migration.Runs;
using Cairn.Server.Composition;
using Cairn.Server.Conversion;
using Cairn.Server.Options;
using Xunit;

namespace Cairn.FunctionalTests.Conversion;

/// <summary>Tests the states of a conversion in place. in_place.py compares the converted data with a real MinIO.</summary>
[Trait("suite", "slow")]
public sealed class InPlaceTests : IDisposable
{
    private const string Comparison = "It has compared";

    private readonly SampleDrives _drives = new();

    public void Dispose() => _drives.Dispose();

    [Fact]
    public async Task A_refused_start_names_the_remedy_and_writes_nothing()
    {
        await _drives.AssertStartRefusedAsync("", "set CAIRN_CONVERT_MINIO=on");
        await _drives.AssertStartRefusedAsync("keep", "set CAIRN_CONVERT_MINIO=on");
        await _drives.AssertRemovalRefusedAsync("does not hold a converted drive");
        Directory.Delete(_drives.At("d2/.minio.sys"), recursive: true);
        await _drives.AssertStartRefusedAsync("on", "d2 cannot be used: it is neither empty");
        _drives.Variables.Remove("MINIO_ROOT_USER");
        _drives.Variables.Remove("MINIO_ROOT_PASSWORD");
        await _drives.AssertStartRefusedAsync("on", "Set MINIO_ROOT_USER");
        Assert.Empty(Directory.GetFileSystemEntries(_drives.At(""), ".cairn*", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task A_conversion_resumes_once_and_its_store_outlives_the_files_of_MinIO()
    {
        Directory.Delete(_drives.At("d1"), recursive: true);
        _drives.Write("d2/notes.txt");
        string[] before = _drives.HashMinioFiles();
        await _drives.InterruptAsync("on", Comparison);
        await _drives.AssertStartRefusedAsync("", "To resume");
        await _drives.AssertRemovalRefusedAsync("has not finished");
        string unfinished = await File.ReadAllTextAsync(_drives.At("d2/.cairn/conversion.json"), SampleDrives.Token);
        Assert.Equal(19, await _drives.ServeAsync("on", keyToDelete: "1/1"));
        AssertLogged(" 0 versions (0 B) remain");

        // One drive has an old record, and another one is replaced.
        _drives.Write("d2/.cairn/conversion.json", unfinished);
        File.Delete(_drives.At("d2/.cairn/conversion.json.new"));
        Directory.Delete(_drives.At("d1/.cairn"), recursive: true);
        Assert.Equal(19, await _drives.ServeAsync("on"));
        AssertLogged("To go back");

        await _drives.AssertRemovalRefusedAsync("exactly the drives", "d{1...5}");
        Assert.Equal(0, await _drives.RemoveAsync(isConfirmed: false));
        Assert.Equal(before, _drives.HashMinioFiles());

        // An earlier removal was killed after its first step.
        Directory.CreateDirectory(_drives.At("d2/.cairn/removed"));
        Directory.Move(_drives.At("d2/.minio.sys"), _drives.At("d2/.cairn/removed/.minio.sys"));
        Assert.Equal(0, await _drives.RemoveAsync(isConfirmed: true));
        Assert.Contains("notes.txt", Assert.Single(_drives.HashMinioFiles()), StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(_drives.At(""), "xl.meta", SearchOption.AllDirectories));
        Assert.Equal(19, await _drives.ServeAsync(""));
        Assert.DoesNotContain("To go back", _drives.Messages, StringComparison.Ordinal);

        // Drives that are not mounted look like this.
        _drives.DeleteEverywhere("");
        await _drives.InterruptAsync("on", "waiting for its converted drives");
    }

    [Fact]
    public async Task Later_writes_of_MinIO_block_the_start_and_the_removal()
    {
        await _drives.PrepareAsync("on");
        _drives.Write("d3/.minio.sys/tmp/upload");
        _drives.Write("d3/.minio.sys/buckets/plain/.usage-cache.bin/xl.meta");
        await _drives.PrepareAsync("on");
        AssertLogged("checking its files");
        await _drives.PrepareAsync("on");
        Assert.DoesNotContain("checking its files", _drives.Messages, StringComparison.Ordinal);

        _drives.Write("d5/.minio.sys/tmp/upload");
        string[] additions = ["plain/.new", ".minio.sys/config/iam/users/new/identity.json", ".minio.sys/buckets/new/.metadata.bin"];
        foreach (string path in additions)
        {
            _drives.Write($"d5/{path}/xl.meta");
            await _drives.AssertStartRefusedAsync("on", "CAIRN_CONVERT_MINIO=keep");
            await _drives.PrepareAsync("keep");
            await _drives.AssertRemovalRefusedAsync("have changed");
            _drives.DeleteEverywhere(path);
        }

        _drives.DeleteEverywhere("plain/1/1");
        _drives.DeleteEverywhere(".cairn");
        Assert.Equal(19, await _drives.ServeAsync("on"));
    }

    [Fact]
    public async Task A_write_during_the_conversion_makes_it_start_over()
    {
        _drives.Trigger = (Comparison, () => File.SetLastWriteTimeUtc(_drives.At("d1/plain/0/0/xl.meta"), DateTime.UnixEpoch));
        await _drives.AssertStartRefusedAsync("on", "still running");
        await _drives.InterruptAsync("on", "remain to be copied");
        AssertLogged("starts over");
        AssertLogged("20 versions (190 B) remain");
    }

    [Fact]
    public async Task An_unreadable_object_needs_consent_and_keeps_the_files_of_MinIO()
    {
        _drives.Write("d5/plain/1/1/xl.meta", "damaged");
        _drives.Write("d6/plain/1/1/xl.meta", "damaged");
        await Assert.ThrowsAsync<IncompleteConversionException>(() => _drives.PrepareAsync("on"));
        string report = await File.ReadAllTextAsync(_drives.At("d1/.cairn/report.txt"), SampleDrives.Token);
        Assert.Contains("PROBLEM  plain/1/1:", report, StringComparison.Ordinal);
        Assert.Equal(19, await _drives.ServeAsync("partial"));
        AssertLogged("exist only in MinIO's files");
        await _drives.AssertRemovalRefusedAsync("left out");
    }

    [Fact]
    public async Task The_record_of_another_store_does_not_allow_the_removal()
    {
        await _drives.PrepareAsync("on");
        string record = await File.ReadAllTextAsync(_drives.At("d1/.cairn/conversion.json"), SampleDrives.Token);
        _drives.DeleteEverywhere(".cairn");
        await _drives.PrepareAsync("on");
        _drives.Write("d1/.cairn/conversion.json", record);
        File.Delete(_drives.At("d1/.cairn/conversion.json.new"));
        await _drives.AssertRemovalRefusedAsync("not the one that the conversion created");
    }

    [Fact]
    public async Task Damaged_records_are_restored_from_their_checked_copies()
    {
        await _drives.PrepareAsync("on");
        string record = await File.ReadAllTextAsync(_drives.At("d1/.cairn/conversion.json"), SampleDrives.Token);
        foreach (int drive in Enumerable.Range(1, 4))
        {
            _drives.Write($"d{drive}/.cairn/conversion.json", "damaged");
        }

        await _drives.PrepareAsync("");
        Assert.Equal(record, await File.ReadAllTextAsync(_drives.At("d1/.cairn/conversion.json"), SampleDrives.Token));
    }

    [Fact]
    public async Task Files_on_a_drive_that_was_not_read_are_never_removed()
    {
        _drives.Write("d4/.minio.sys/format.json", "damaged");
        await _drives.PrepareAsync("on");
        await _drives.AssertRemovalRefusedAsync("d4 were not part of the conversion");
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("""{"version":1}""")]
    [InlineData("""{"version":2,"finished":null}""")]
    [InlineData("""{"version":1,"finished":null,"folders":{".cairn":""}}""")]
    public async Task A_damaged_or_missing_record_never_leads_to_a_new_conversion(string record)
    {
        _drives.Write("d3/.cairn/converted-drive/data");
        await _drives.AssertStartRefusedAsync("on", "no drive has a record");
        _drives.Write("d3/.cairn/conversion.json", record);
        await _drives.AssertStartRefusedAsync("on", "is damaged");
        await _drives.AssertRemovalRefusedAsync("is damaged");
        Assert.True(File.Exists(_drives.At("d3/.cairn/converted-drive/data")));
    }

    [Fact]
    public async Task A_converting_node_refuses_clients_and_plans_that_do_not_fit()
    {
        _drives.DeleteEverywhere("");
        ServerModel model = await _drives.PrepareAsync("on") with { ClosedReason = ConversionRun.Reason };
        AssertLogged("has no effect");
        await using Node node = await Node.StartAsync(model, model.RootCredential!, _drives, SampleDrives.Token);
        using AmazonS3Client client = S3Server.CreateClient(new Uri(node.Addresses.First()));
        AmazonS3Exception refusal = await Assert.ThrowsAnyAsync<AmazonS3Exception>(() => client.ListBucketsAsync(SampleDrives.Token));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, refusal.StatusCode);

        // The six drives share a file system, and three of six shards are parity. Data therefore takes twice its size.
        long free = new DriveInfo(_drives.At("")).AvailableFreeSpace;
        ConversionObserver observer = new(node, TextWriter.Null, _drives);
        observer.OnPlan(PlanOf(free / 10));
        IOException shortage = Assert.Throws<IOException>(() => observer.OnPlan(PlanOf(free / 10 * 8)));
        Assert.Contains("free space", shortage.Message, StringComparison.Ordinal);

        static MigrationPlan PlanOf(long bytes) => new([new BucketPlan("plain", 1, bytes, 1, bytes, 0)], 0, 0, 0, 0);
    }

    private void AssertLogged(string text) => Assert.True(_drives.Messages.Contains(text, StringComparison.Ordinal), _drives.Messages);
}

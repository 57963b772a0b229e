using System.Text;
using Cairn.Cluster.Topology;
using Cairn.Cluster.Transport;
using Cairn.Migration.Sources;
using Cairn.MinioDrives;
using Cairn.MinioDrives.Storage;
using Cairn.Primitives.Codecs;
using Cairn.Server.Conversion;
using Cairn.Server.Conversion.Files;
using Cairn.Server.Conversion.Nodes;
using Xunit;

namespace Cairn.FunctionalTests.Conversion;

/// <summary>Reads MinIO's files through the service that a node offers during a conversion, without a network.</summary>
public sealed class ClusterFilesTests : IAsyncLifetime
{
    private const string Attempt = "attempt";

    private readonly SampleDrives _drives = new();
    private readonly ConversionService _service = new(new NodeReport());
    private readonly ConversionLinks _links;
    private readonly Endpoint[] _endpoints;
    private readonly ClusterFiles _files;
    private int _calls;

    public ClusterFilesTests()
    {
        _links = new ConversionLinks("node:9000", _service, [], _drives);
        _endpoints = [.. Enumerable.Range(1, 6).Select(number => new Endpoint("http", "node", 9000, _drives.At($"d{number}")))];
        _files = new ClusterFiles(_endpoints, (node, call, request) =>
        {
            Interlocked.Increment(ref _calls);
            return _links.CallAsync(node, Attempt, call, request, SampleDrives.Token);
        });
    }

    public async ValueTask InitializeAsync()
    {
        DriveRoot[] roots = await Task.WhenAll(_endpoints.Select(drive => DriveRoot.ReadAsync(drive.Path)));
        _service.Attempt = new ServedAttempt(Attempt, new FileRequests(roots), (_, _) => { }, _ => Task.CompletedTask);
    }

    public async ValueTask DisposeAsync()
    {
        await _links.DisposeAsync();
        _drives.Dispose();
    }

    [Theory]
    [InlineData("d1", "../secret/file")]
    [InlineData("d1", "plain/../../secret/file")]
    [InlineData("d1", "plain/../.cairn/file")]
    [InlineData("d1", "./.cairn/file")]
    [InlineData("d1", ".cairn/file")]
    [InlineData("d1", "/plain/file")]
    [InlineData("d1", "plain/file\0")]
    [InlineData("d1", "file")]
    [InlineData("d1", "linked/file")]
    [InlineData("d1", "plain/linked/file")]
    [InlineData("d1", "plain/key/xl.meta")]
    [InlineData("d1/.cairn", "secret/file")]
    [InlineData("", "secret/file")]
    public async Task Nothing_but_the_files_of_MinIO_can_be_read(string drive, string path)
    {
        string[] files = ["secret/file", "secret/xl.meta", "d1/.cairn/file", "d1/.cairn/xl.meta", "d1/.cairn/secret/file", "d1/file"];
        Array.ForEach(files, file => _drives.Write(file, "private"));
        _drives.Write("d1/plain/file", "object");
        _drives.Write("d1/plain/key/other");
        Directory.CreateSymbolicLink(_drives.At("d1/linked"), _drives.At("secret"));
        Directory.CreateSymbolicLink(_drives.At("d1/plain/linked"), _drives.At("secret"));
        File.CreateSymbolicLink(_drives.At("d1/plain/key/xl.meta"), _drives.At("secret/file"));
        Assert.EndsWith("object", await ReadAsync("d1", "plain/file"), StringComparison.Ordinal);
        await Assert.ThrowsAsync<IOException>(() => ReadAsync(drive, path));

        ByteWriter batch = new([], canGrow: true);
        batch.Text(_drives.At("d1"));
        batch.Number(1 << 20);
        batch.Text(path[..Math.Max(path.LastIndexOf('/'), 0)]);
        Assert.DoesNotContain("private", await CallAsync(ConversionCall.ReadFolders, batch.Detach()), StringComparison.Ordinal);
        Assert.Equal([".minio.sys", "linked", "plain"], _files.List(_endpoints[0].ToString()).Select(entry => entry.Name).Order());
    }

    [Fact]
    public async Task Files_are_served_only_during_the_attempt_that_a_request_names()
    {
        ServedAttempt attempt = _service.Attempt!;
        byte[] other = [5, .. "other"u8];
        using CallReply refusal = await _service.CallAsync(ConversionCall.Stat, other, SampleDrives.Token);
        Assert.Equal(CallStatus.Busy, refusal.Status);

        // The node is unavailable, which must not look like a missing or damaged file.
        _service.Attempt = null;
        Task<string> read = ReadAsync("d1", ".minio.sys/format.json");
        while (_links.Interruptions < 2 && !read.IsCompleted)
        {
            await Task.Delay(10, SampleDrives.Token);
        }

        Assert.False(read.IsCompleted);
        _service.Attempt = attempt;
        Assert.Contains("\"xl\"", await read, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Another_node_sees_the_same_keys_and_problems_with_few_requests()
    {
        // One folder is too large for a batch, and takes several of them.
        foreach (string key in Directory.GetDirectories(_drives.At(""), "7", SearchOption.AllDirectories))
        {
            for (int number = 0; number < 300; number++)
            {
                File.Copy($"{key}/xl.meta", $"{Directory.CreateDirectory($"{key}-{number}").FullName}/xl.meta");
            }
        }

        _drives.Write("d5/plain/1/1/xl.meta", "damaged");
        _drives.Write("d6/plain/1/1/xl.meta", "damaged");
        _drives.Write("d2/plain/2/foreign.txt");
        _drives.Write("d3/plain/orphan/data/part.1");
        List<string> local = await DescribeAsync(MinioDriveSource.Open([.. _endpoints.Select(drive => drive.Path)], new()));
        var source = MinioDriveSource.Open([.. _endpoints.Select(drive => drive.ToString())], new(), _files);
        _calls = 0;
        Assert.Equal(local, await DescribeAsync(source));
        Assert.Equal(322, local.Count);
        Assert.InRange(_calls, 1, 100);
    }

    [Fact]
    public void A_large_file_and_a_large_folder_arrive_whole()
    {
        byte[] content = new byte[FileRequests.MaxReadBytes + 300_000];
        new Random(1).NextBytes(content);
        File.WriteAllBytes(_drives.At("d1/plain/large"), content);
        using DriveFile file = _files.Open($"{_endpoints[0]}/plain/large");
        byte[] read = new byte[content.Length - 7];
        file.Fill(read, 7);
        Assert.Equal(content[7..], read);
        Assert.Throws<InvalidDataException>(() => file.Fill(new byte[2], content.Length - 1));

        string[] names = [.. Enumerable.Range(0, FileRequests.EntriesPerPage + 1).Select(number => $"{number:d5}")];
        Directory.CreateDirectory(_drives.At("d1/plain/wide"));
        Array.ForEach(names, name => File.OpenHandle(_drives.At($"d1/plain/wide/{name}"), FileMode.CreateNew, FileAccess.Write).Dispose());
        Assert.Equal(names, _files.List($"{_endpoints[0]}/plain/wide").Select(entry => entry.Name).Order(StringComparer.Ordinal));
    }

    private static async Task<List<string>> DescribeAsync(MinioDriveSource source)
    {
        List<string> keys = [];
        await foreach (SourceKey key in source.ListKeysAsync("plain", SampleDrives.Token))
        {
            using MemoryStream content = new();
            foreach (SourceVersion version in key.Versions)
            {
                await using Stream stream = await version.OpenAsync(SampleDrives.Token);
                await stream.CopyToAsync(content, SampleDrives.Token);
            }

            keys.Add($"{key.Key} {key.Problems.Count} {key.Notes.Count} {Convert.ToHexString(content.ToArray())}");
        }

        return keys;
    }

    private Task<string> ReadAsync(string drive, string path)
    {
        ByteWriter request = new([], canGrow: true);
        request.Text(_drives.At(drive));
        request.Text(path);
        request.Number(0);
        request.Number(1000);
        return CallAsync(ConversionCall.Read, request.Detach());
    }

    private async Task<string> CallAsync(ConversionCall call, byte[] request) =>
        Encoding.Latin1.GetString((await _links.CallAsync("node:9000", Attempt, call, request, SampleDrives.Token)).Span);
}

using System.Xml.Linq;
using Cairn.Cli.Remote;
using Cairn.Cli.Transfers;
using Cairn.Cli.Transfers.Buckets;
using Cairn.Cli.Transfers.Local;
using Cairn.Client.Copying;
using Cairn.Client.S3;
using Cairn.Primitives.Checksums;
using Xunit;

namespace Cairn.UnitTests.Cli.Transfers;

/// <summary>Copies, moves, syncs and comparisons between a real folder and a server with faults. Durability is not tested.</summary>
public abstract class TreeTransferTests : IAsyncLifetime
{
    private readonly string _scratch = Directory.CreateTempSubdirectory("cairn-transfers-").FullName;
    private readonly FakeBucket _server = new();
    private readonly StringWriter _output = new();
    private readonly List<IDisposable> _trees = [];
    private readonly TransferReport _report;
    private readonly LocalFiles _files;
    private TransferOptions _options = new();
    private S3Client _client = null!;

    private protected TreeTransferTests(LocalFiles files)
    {
        _files = files;
        _report = new TransferReport("test", _output, TextWriter.Null);
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Root => Directory.CreateDirectory($"{_scratch}/root").FullName;

    private ITree Folder => Keep(new FolderTree(Root, _options with { Files = _files }, _report));

    private ITree Bucket => Keep(new BucketTree(new S3Location(_client, "b", ""), "s3://", _options, _report));

    private string Objects => Join(_server.Objects.Select(entry => $"{entry.Key}={entry.Value}"));

    private string Files => Join(Directory
        .GetFiles(_scratch, "*", new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint })
        .Select(path => $"{Path.GetRelativePath(Root, path)}={File.ReadAllText(path)}"));

    public async ValueTask InitializeAsync() => _client = await _server.StartAsync();

    public async ValueTask DisposeAsync()
    {
        _trees.ForEach(tree => tree.Dispose());
        _client.Dispose();
        await _output.DisposeAsync();
        await _server.DisposeAsync();
        Directory.Delete(_scratch, recursive: true);
    }

    [Fact]
    public async Task No_key_writes_outside_the_folder_and_refused_objects_are_not_moved()
    {
        string refused = $"../up=x {_scratch}/absolute=x a/../../up=x a//b=x file-link=x link/new/= link/own=x slash/=x";
        Arrange("../outside/own=mine", refused + " good/file=x");
        Directory.CreateSymbolicLink($"{Root}/link", "../outside");
        File.CreateSymbolicLink($"{Root}/file-link", "../outside/own");

        await MoveAsync(isUpload: false);

        Assert.Equal(("../outside/own=mine good/file=x", refused, 8), (Files, Objects, _report.Failures));
        Assert.Empty(Directory.GetDirectories($"{_scratch}/outside"));
    }

    [Theory]
    [InlineData("abc")]
    [InlineData("aa|abc|a")]
    public async Task A_damaged_download_keeps_the_old_file_and_the_object(string content)
    {
        Arrange("k=old", $"k={content}");
        _server.ChangeContent = text => text.Replace('b', 'X');

        await MoveAsync(isUpload: false);

        Assert.Equal(("k=old", $"k={content}", 1), (Files, Objects, _report.Failures));
    }

    [Theory]
    [InlineData("abc", false, false)]
    [InlineData("abc", false, true)]
    [InlineData("abc", true, false)]
    [InlineData("aa|abc|a", false, false)]
    [InlineData("aa|abc|a", true, false)]
    [InlineData("aa|abc|a", true, true)]
    [InlineData("aa|abc|", true, false)]
    public async Task Every_checksum_reveals_damage_to_an_encrypted_object(
        string content, bool isComposite, bool hidesType)
    {
        _server.IsEncrypted = true;
        _server.IsComposite = isComposite;
        _server.HidesChecksumType = hidesType;
        foreach (ChecksumKind kind in ChecksumKind.All.Where(kind => kind.Multipart.Composite || !isComposite))
        {
            _server.Checksum = kind;
            Arrange("k=old", $"k={content}");
            _server.ChangeContent = text => text.Replace('b', 'X');
            await MoveAsync(isUpload: false);
            Assert.Equal((kind.Name, "k=old"), (kind.Name, Files));

            _server.ChangeContent = text => text;
            await MoveAsync(isUpload: false);
            Assert.Equal((kind.Name, $"k={string.Concat(content.Split('|'))}"), (kind.Name, Files));
        }
    }

    [Fact]
    public async Task Downloads_from_a_server_that_refuses_checksum_headers_are_checked_against_their_ETags()
    {
        Arrange("", "bad=abc parts=a|c whole=ac");
        _server.RefusesChecksums = true;
        _server.ChangeContent = text => text.Replace('b', 'X');

        await MoveAsync(isUpload: false);

        Assert.Equal(("parts=ac whole=ac", "bad=abc"), (Files, Objects));
    }

    [Fact]
    public async Task Diff_reports_an_object_that_fails_its_checksum_although_the_file_has_the_same_bytes()
    {
        Arrange("k=aXc", "k=abc");
        _server.Checksum = ChecksumKind.Of(ChecksumAlgorithm.XxHash3);
        _server.ChangeContent = text => text.Replace('b', 'X');

        await new TreeComparison(Folder, Bucket, _options, _report).ReportDifferencesAsync(Token);

        Assert.Equal("content-differs: k", _output.ToString().Trim());
    }

    [Theory]
    [InlineData("CRC64NVME", "end", 0)]
    [InlineData("CRC64NVME", "bad", 1)]
    [InlineData("CRC32C", "end", 0)]
    [InlineData("CRC32", "bad", 1)]
    public async Task A_large_object_is_read_in_ranges_and_checked_against_its_CRC(
        string crc, string lastRange, int failures)
    {
        _server.Checksum = ChecksumKind.FindByName(crc);
        string large = $"k={new string('a', ObjectParts.MinRangeBytes)}end";
        Arrange("", large);
        _server.ChangeContent = text => text == "end" ? lastRange : text;

        await MoveAsync(isUpload: false);

        Assert.Equal(failures, _report.Failures);
        Assert.Equal(failures == 0 ? large : "", Files);
    }

    [Fact]
    public async Task A_download_continues_after_broken_connections_and_keeps_the_permissions()
    {
        Arrange("k=old", "k=abcde|fgh|");
        File.SetUnixFileMode($"{Root}/k", UnixFileMode.UserRead);
        _server.ChangeContent = text => text[..Math.Min(2, text.Length)];

        await MoveAsync(isUpload: false);

        Assert.Equal(("k=abcdefgh", "", UnixFileMode.UserRead), (Files, Objects, File.GetUnixFileMode($"{Root}/k")));
    }

    [Theory]
    [InlineData(true, "PUT k")]
    [InlineData(false, "HEAD k")]
    public async Task A_source_that_changes_during_its_move_is_kept(bool isUpload, string moment)
    {
        Arrange("k=old", "k=old");
        _server.Refuses = request =>
        {
            Arrange(request == moment && isUpload ? "k=newer" : "", request == moment && !isUpload ? "k=newer" : "");
            return false;
        };

        await MoveAsync(isUpload);

        Assert.Equal(("k=newer", 1), (isUpload ? Files : Objects, _report.Failures));
    }

    [Theory]
    [InlineData(true, "k=file", "k=object new=1")]
    [InlineData(false, "k=file new=1", "k=object")]
    public async Task A_move_that_must_not_overwrite_keeps_both_sides(bool isUpload, string files, string objects)
    {
        Arrange(isUpload ? "k=file new=1" : "k=file", isUpload ? "k=object" : "k=object new=1");
        _server.Refuses = request => request == "HEAD new" && !_server.Objects.ContainsKey("new");
        _options = new() { IsMove = true, Overwrites = false };

        await new TreeCopy(isUpload ? Folder : Bucket, isUpload ? Bucket : Folder, _options, _report)
            .CopyAllAsync(Token);

        Assert.Equal((files, objects, 0), (Files, Objects, _report.Failures));
    }

    [Fact]
    public async Task A_file_that_changes_while_it_is_read_is_not_uploaded()
    {
        Arrange("k=old", "");
        using FileContent content = new($"{Root}/k", _files);
        File.SetLastWriteTimeUtc($"{Root}/k", DateTime.UnixEpoch);

        await Assert.ThrowsAsync<IOException>(() => Bucket.WriteAsync("k", content, Token));

        Assert.Empty(Objects);
    }

    [Theory]
    [InlineData("b=1 c=1", "PUT c", "a=1 b=1")]
    [InlineData("", "", "a=1")]
    public async Task Sync_deletes_nothing_after_a_failure_or_for_an_empty_source(string files, string refused, string expected)
    {
        Arrange(files, "a=1");
        _server.Refuses = request => request == refused;

        await SyncAsync(Folder, Bucket);

        Assert.Equal((expected, 1), (Objects, _report.Failures));
    }

    [Fact]
    public async Task Sync_deletes_neither_excluded_names_nor_names_behind_a_skipped_link()
    {
        Arrange("a=2 line\n=1 ../outside/x=1", "a=1 a/old=1 line\r=1 link/x=1 own.log=1");
        Directory.CreateSymbolicLink($"{Root}/link", "../outside");
        _options = new() { Filter = new([("*.log", false)]) };

        await SyncAsync(Folder, Bucket);

        Assert.Equal("a=2 line\n=1 link/x=1 own.log=1", Objects);
    }

    [Theory]
    [InlineData("unsorted")]
    [InlineData("truncated")]
    [InlineData("html")]
    public async Task Sync_deletes_nothing_after_a_bad_listing(string fault)
    {
        Arrange("a=1 b=1", "a=1 b=1");
        _server.ChangeListing = listing => fault switch
        {
            "unsorted" => new(listing.Name, listing.Elements().Reverse()),
            "truncated" => new(listing.Name, listing.FirstNode, new XElement("IsTruncated", true)),
            _ => new(fault),
        };

        Assert.True(await Record.ExceptionAsync(() => SyncAsync(Bucket, Folder)) is InvalidDataException or HttpRequestException);

        Assert.Equal("a=1 b=1", Files);
    }

    [Fact]
    public async Task A_dry_run_changes_nothing_and_a_second_sync_reads_nothing()
    {
        Arrange("a=12 extra=1", "a=3|4");
        _options = new() { IsDryRun = true };
        await SyncAsync(Bucket, Folder);
        Assert.Equal(("a=12 extra=1", 2), (Files, _report.Results));

        _options = new();
        await SyncAsync(Bucket, Folder);
        _server.Refuses = request => request == "GET a";
        await SyncAsync(Bucket, Folder);

        Assert.Equal(("a=34", 4, 0), (Files, _report.Results, _report.Failures));
    }

    [Fact]
    public async Task An_empty_source_empties_the_target_if_that_is_allowed()
    {
        Arrange("", "a=1");

        await new TreeSync(Folder, Bucket, _options, _report) { Deletes = true, Guard = new DeletionGuard(true) }.RunAsync(Token);

        Assert.Equal(("", 0), (Objects, _report.Failures));
    }

    [Theory]
    [InlineData("about=1 gone=1", "about/a/index=2 about/b=2", "about/a/index=2 about/b=2", 0)]
    [InlineData("about/a/index=1 about/b=1 gone=1", "about=2", "about=2", 0)]
    [InlineData("about/own.log=1 gone=1", "about=2", "about/own.log=1 gone=1", 1)]
    [InlineData("own.log=1 gone=1", "own.log/a=2", "gone=1 own.log=1", 1)]
    [InlineData("a=1", "a=1 a/b=2", "a=1", 1)]
    public async Task Sync_replaces_a_file_by_a_folder_or_the_reverse_unless_the_obstacle_has_to_stay(
        string files, string objects, string expected, int failures)
    {
        Arrange(files, objects);
        _options = new() { Filter = new([("*.log", false)]) };

        await SyncAsync(Bucket, Folder);

        Assert.Equal((expected, failures), (Files, _report.Failures));
    }

    [Fact]
    public async Task A_dry_run_of_a_random_sync_prints_what_the_real_run_prints()
    {
        Random random = new(1);
        for (int round = 0; round < 60; round++)
        {
            Directory.Delete(Root, recursive: true);
            _server.Objects.Clear();
            Arrange(ChooseTree(random, "a", "b", "c.log"), ChooseTree(random, "a", "b", "c.log", "link", "..x"));
            Directory.CreateSymbolicLink($"{Root}/link", "../outside");
            bool isUpload = random.Next(3) == 0;
            string before = $"{Files} | {Objects}";

            string predicted = await RecordSyncAsync(isUpload, isDryRun: true);
            Assert.Equal(before, $"{Files} | {Objects}");

            Assert.Equal($"{before}: {predicted}", $"{before}: {await RecordSyncAsync(isUpload, isDryRun: false)}");
        }
    }

    [Theory]
    [InlineData(false, "a=2 b=33")]
    [InlineData(true, "a=1 b=33")]
    public async Task Sync_by_size_skips_content_of_equal_size(bool isBySize, string expected)
    {
        Arrange("a=1 b=1", "a=2 b=33");

        await new TreeSync(Bucket, Folder, _options, _report) { Rule = isBySize ? SyncRule.Size : default }.RunAsync(Token);

        Assert.Equal(expected, Files);
    }

    [Theory]
    [InlineData(true, "")]
    [InlineData(false, " content-differs: rotten")]
    public async Task Diff_compares_content_whatever_the_ETags_are(bool trustsETags, string more)
    {
        Arrange("a.b=1 a/b=12 a0=12 left=1 rotten=r size=1", "a.b=1 a/= a/b=1|2 a0=1|3 right=1 rotten=r size=12");
        _server.ChangeContent = text => text.Replace('r', 'X');

        await new TreeComparison(Folder, Bucket, _options, _report) { TrustsETags = trustsETags }.ReportDifferencesAsync(Token);

        Assert.Equal(
            $"content-differs: a0{more} only-in-source: left only-in-target: right size-differs: size",
            Join(_output.ToString().Trim().Split('\n')));
    }

    private static string Join(IEnumerable<string> texts) => string.Join(' ', texts.Order(StringComparer.Ordinal));

    /// <summary>Returns up to five entries, of which none is also the folder of another.</summary>
    private static string ChooseTree(Random random, params string[] segments)
    {
        List<string> names = [];
        for (int attempt = random.Next(6); attempt > 0; attempt--)
        {
            string name = string.Join('/', random.GetItems(segments, random.Next(1, 4))) + "/";
            if (!names.Exists(other => name.AsSpan().CommonPrefixLength(other) == Math.Min(name.Length, other.Length)))
            {
                names.Add(name);
            }
        }

        return string.Join(' ', names.Select(name => $"{name[..^1]}={random.Next(2)}"));
    }

    private async Task<string> RecordSyncAsync(bool isUpload, bool isDryRun)
    {
        await using StringWriter lines = new();
        TransferReport report = new("test", lines, lines);
        TransferOptions options = new() { Files = _files, IsDryRun = isDryRun, Filter = new([("*.log", false)]) };
        using FolderTree folder = new(Root, options, report) { IsTarget = !isUpload };
        using BucketTree bucket = new(new S3Location(_client, "b", ""), "s3://", options, report);
        await new TreeSync(isUpload ? folder : bucket, isUpload ? bucket : folder, options, report) { Deletes = true }.RunAsync(Token);
        return Join(lines.ToString().Split('\n'));
    }

    private ITree Keep(ITree tree)
    {
        _trees.Add(tree);
        return tree;
    }

    private void Arrange(string files, string objects)
    {
        foreach (string[] file in Parse(files))
        {
            Directory.CreateDirectory(Path.GetDirectoryName($"{Root}/{file[0]}")!);
            File.WriteAllText($"{Root}/{file[0]}", file[1]);
        }

        Parse(objects).ForEach(entry => _server.Objects[entry[0]] = entry[1]);

        static List<string[]> Parse(string text) =>
            [.. text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(one => one.Split('='))];
    }

    private Task MoveAsync(bool isUpload)
    {
        _options = new() { IsMove = true };
        return new TreeCopy(isUpload ? Folder : Bucket, isUpload ? Bucket : Folder, _options, _report).CopyAllAsync(Token);
    }

    private Task SyncAsync(ITree source, ITree target) =>
        new TreeSync(source, target, _options, _report) { Deletes = true }.RunAsync(Token);
}

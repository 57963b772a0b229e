using System.Diagnostics;
using System.Text;
using Cairn.Cli.Transfers;
using Cairn.Cli.Transfers.Local;
using Cairn.Cli.Transfers.Local.Portable;
using Cairn.Primitives.Files;
using Microsoft.Win32.SafeHandles;
using Xunit;

namespace Cairn.UnitTests.Cli.Transfers;

/// <summary>
/// The file operations of macOS and Windows, on Linux. Durability and the calls to Windows are not tested.
/// </summary>
public sealed class PortableFilesTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("cairn-portable-").FullName;

    private string[] Files =>
    [
        .. Directory.GetFiles(_root, "*", SearchOption.AllDirectories)
            .Select(path => $"{Path.GetRelativePath(_root, path)}={File.ReadAllText(path)}")
            .Order(StringComparer.Ordinal),
    ];

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public void The_runtime_reports_the_same_status_as_the_kernel()
    {
        File.WriteAllText($"{_root}/file", "content");
        File.SetLastWriteTimeUtc($"{_root}/file", new DateTime(2001, 2, 3, 4, 5, 6, 789, DateTimeKind.Utc));
        File.CreateSymbolicLink($"{_root}/link", "file");
        File.CreateSymbolicLink($"{_root}/broken", "missing");
        using (var mkfifo = Process.Start("mkfifo", [$"{_root}/pipe"]))
        {
            mkfifo.WaitForExit();
        }

        UnixStatus status = new();
        foreach (string name in (string[])["", "file", "link", "broken", "pipe", "missing", "file/below"])
        {
            string path = $"{_root}/{name}";
            AssertSame(LocalFiles.Current.Find(path, followsLink: false), status.Find(path, followsLink: false));
            AssertSame(LocalFiles.Current.Find(path, followsLink: true), status.Find(path, followsLink: true));
        }

        using SafeFileHandle file = File.OpenHandle($"{_root}/file");
        AssertSame(LocalFiles.Current.Stat(file), status.Stat(file));
        Assert.Equal(FileKind.Special, status.Find($"{_root}/pipe", followsLink: false)?.Kind);
        Assert.Equal(status.Stat(file).Identity.Device, status.Find(_root, followsLink: false)!.Value.Identity.Device);
        Assert.NotEqual(
            status.Stat(file).Identity.Device, status.Find("/proc", followsLink: false)!.Value.Identity.Device);

        // The two encode the number of a device differently.
        static void AssertSame(FileStatus? expected, FileStatus? actual) =>
            Assert.Equal(WithoutDevice(expected), WithoutDevice(actual));

        static FileStatus? WithoutDevice(FileStatus? found) =>
            found is { } value ? value with { Identity = (0, value.Identity.Inode) } : null;
    }

    [Theory]
    [InlineData("readme", "README")]
    [InlineData("docs/a", "Docs/b")]
    [InlineData("caf\u00e9", "cafe\u0301")]
    [InlineData("long name.text", "LONGNA~1.TEX")]
    [InlineData(".git/config", "GIT~1/config")]
    public async Task A_key_is_refused_if_the_file_system_takes_it_for_another(string first, string second)
    {
        PortableFiles files = new(new AliasStatus(second.Split('/')[0], first.Split('/')[0]), FileNameRules.Windows);
        using FolderWriter writer = new(_root, files, isMove: false, _ => { });
        await WriteAsync(writer, first, "old");
        await WriteAsync(writer, first, "first");

        IOException refusal = await Assert.ThrowsAsync<IOException>(() => WriteAsync(writer, second, "second"));

        Assert.Contains("another spelling", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(refusal.Message, Assert.Throws<IOException>(() => writer.CheckWritable(second, 1)).Message);
        Assert.Equal([$"{first}=first"], Files);
    }

    [Fact]
    public void The_draft_of_a_replacement_stays_open_after_a_garbage_collection()
    {
        File.WriteAllText($"{_root}/file", "old");
        using IOpenFolder folder = new PortableFiles(new UnixStatus(), FileNameRules.MacOS).OpenFolder(_root);
        using SafeFileHandle draft = folder.CreateDraft("draft", "file", folder.Find("file", followsLink: false));

        GC.Collect();
        GC.WaitForPendingFinalizers();

        Assert.False(draft.IsClosed);
    }

    [Fact]
    public void A_spelling_that_appears_during_a_download_is_not_replaced()
    {
        using IOpenFolder folder = new PortableFiles(new AliasStatus("A", "a"), FileNameRules.MacOS).OpenFolder(_root);
        folder.CreateDraft("draft", "A", old: null).Dispose();
        File.WriteAllText($"{_root}/a", "first");

        Assert.Throws<IOException>(() => folder.Rename("draft", "A"));
    }

    [Fact]
    public async Task Random_keys_are_either_refused_by_the_rules_of_Windows_or_stored_under_their_own_names()
    {
        Random random = new(1);
        using FolderWriter writer =
            new(_root, new PortableFiles(new UnixStatus(), FileNameRules.Windows), false, _ => { });
        List<string> stored = [];
        for (int round = 0; round < 300; round++)
        {
            string key = WindowsNameTests.ChooseKey(random);
            string name = $"{round}/{key}";
            Exception? predicted = Record.Exception(() => writer.CheckWritable(name, 1));
            Exception? refusal = await Record.ExceptionAsync(() => WriteAsync(writer, name, "x"));

            Assert.Equal((key, WindowsNameTests.IsStoredUnchanged(key)), (key, refusal is null));
            Assert.Equal(predicted?.Message, refusal?.Message);
            stored.AddRange(refusal is null ? [$"{name}=x"] : []);
        }

        writer.Flush();
        Assert.Equal(stored.Order(StringComparer.Ordinal), Files);
        Assert.Equal(stored.Count, Directory.GetFileSystemEntries(_root).Length);
        Assert.InRange(stored.Count, 30, 270);
    }

    [Fact]
    public async Task A_file_that_Windows_cannot_open_by_its_name_is_a_failure_of_the_listing()
    {
        File.WriteAllText($"{_root}/report", "1");
        File.WriteAllText($"{_root}/report.", "2");
        TransferReport report = new("test", TextWriter.Null, TextWriter.Null);
        using FolderTree tree =
            new(_root, new() { Files = new PortableFiles(new UnixStatus(), FileNameRules.Windows) }, report);
        CancellationToken token = TestContext.Current.CancellationToken;

        TreeEntry entry = await tree.ListAsync(isSorted: true, token).SingleAsync(token);

        Assert.Equal(("report", 1), (entry.Name, report.Failures));
        Assert.False(await tree.ContainsAsync("report.", token));
    }

    private static async Task WriteAsync(FolderWriter writer, string name, string text)
    {
        string source = Path.GetTempFileName();
        try
        {
            await File.WriteAllBytesAsync(source, Encoding.UTF8.GetBytes(text));
            using FileContent content = new(source, LocalFiles.Current);
            await writer.WriteAsync(name, content, TestContext.Current.CancellationToken);
        }
        finally
        {
            File.Delete(source);
        }
    }

    /// <summary>A file system on which one name leads to the entry that has another.</summary>
    private sealed class AliasStatus(string alias, string name) : IStatusReader
    {
        private readonly UnixStatus _real = new();

        public FileStatus? Find(string path, bool followsLink) =>
            _real.Find(
                string.Join('/', path.Split('/').Select(segment => segment == alias ? name : segment)), followsLink);

        public FileStatus Stat(SafeFileHandle file) => _real.Stat(file);
    }
}

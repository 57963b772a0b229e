using System.Text;
using Cairn.Cli.Salvage;
using Cairn.Objects.Salvage;
using Xunit;

namespace Cairn.UnitTests.Salvage;

public sealed class SalvageFolderTests : IDisposable
{
    private static readonly string[] Segments =
        ["", ".", "..", "a", "A", "a@1", "@1", "\n", new('x', 254), new('\u00e9', 200)];

    private readonly DirectoryInfo _parent = Directory.CreateTempSubdirectory("cairn-salvage-test-");

    private string Root => Path.Combine(_parent.FullName, "out");

    [Fact]
    public async Task Every_version_gets_its_own_file_below_the_folder()
    {
        Random random = new(1);
        SalvageItem[] items =
        [
            .. from key in Enumerable.Range(0, 300)
                   .Select(_ => string.Join('/', random.GetItems(Segments, random.Next(1, 4)))).Distinct()
               from isCurrent in (bool[])[true, false]
               let id = isCurrent ? "2" : "1"
               select new SalvageItem("same", "bucket", key, id) { IsCurrent = isCurrent, SizeBytes = 64 },
        ];
        using SalvageFolder folder = new(Root);

        string[] paths = await Task.WhenAll(items.Select((item, index) => Task.Run(
            () => folder.WriteAsync(item, Content($"{index,64}", fails: false), CancellationToken.None))));

        Assert.All(paths, (path, index) => Assert.Equal($"{index,64}", File.ReadAllText(Path.Join(Root, path))));
        Assert.Equal(items.Length + 1, Directory.GetFiles(Root, "*", SearchOption.AllDirectories).Length);
        Assert.Single(_parent.GetFileSystemInfos());
    }

    [Fact]
    public async Task Content_that_fails_after_its_last_byte_leaves_no_file()
    {
        using SalvageFolder folder = new(Root);
        SalvageItem item = new("current", "bucket", "key", "1") { IsCurrent = true, SizeBytes = 5 };

        await Assert.ThrowsAsync<UnreadableVersionException>(
            () => folder.WriteAsync(item, Content("wrong", fails: true), CancellationToken.None));

        Assert.Equal("report.jsonl", Assert.Single(_parent.GetFiles("*", SearchOption.AllDirectories)).Name);
    }

    public void Dispose() => _parent.Delete(recursive: true);

    private static async IAsyncEnumerable<ReadOnlyMemory<byte>> Content(string text, bool fails)
    {
        await Task.Yield();
        yield return Encoding.UTF8.GetBytes(text);
        if (fails)
        {
            throw new UnreadableVersionException("The content is wrong.");
        }
    }
}

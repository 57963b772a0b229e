using System.Runtime.InteropServices;
using Cairn.Sql.Execution;
using Xunit;

namespace Cairn.UnitTests.Sql;

/// <summary>Confines one thread, which then uses this test's files. The network is not checked.</summary>
public sealed partial class LandlockTests : IDisposable
{
    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory();

    [Fact]
    public void A_confined_thread_changes_files_only_in_its_own_directory()
    {
        const int CreateRules = 444;
        const int AskVersion = 1;
        const int FirstWithTruncate = 3;
        Assert.SkipWhen(
            syscall(CreateRules, 0, 0, AskVersion) < FirstWithTruncate, "This kernel cannot restrict truncation.");
        string outside = CreateFile("outside");
        string readable = CreateFile("readable");
        string writable = CreateFile("writable");
        string below = Path.Combine(_root.CreateSubdirectory("writable/below").FullName, "file");
        bool[] outcomes = [];
        Thread thread = new(() => outcomes =
        [
            Landlock.TryEnter([Path.GetDirectoryName(readable)!], Path.GetDirectoryName(writable)!),
            truncate(outside, 0) != 0,
            truncate(readable, 0) != 0,
            truncate(writable, 0) == 0,
            rename(readable, below) != 0,
            rename(writable, below) == 0,
        ]);
        thread.Start();
        thread.Join();

        Assert.Equal([true, true, true, true, true, true], outcomes);
        Assert.Equal("content", File.ReadAllText(outside));
    }

    public void Dispose() => _root.Delete(recursive: true);

    [LibraryImport("libc")]
    private static partial nint syscall(nint number, nint first, nint second, nint third);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int truncate(string path, long length);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int rename(string from, string to);

    private string CreateFile(string directory)
    {
        string path = Path.Combine(_root.CreateSubdirectory(directory).FullName, "file");
        File.WriteAllText(path, "content");
        return path;
    }
}

using Cairn.Drives.Index;
using Cairn.Drives.Index.Log;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Index.RocksDb.Tables;
using Cairn.Drives.Os;
using Xunit;

namespace Cairn.UnitTests.Drives;

// RocksDB opens only a few tables at its start.
public sealed class ListedTableTests : IDisposable
{
    private const int TableCount = 20;

    private readonly string _root = Directory.CreateTempSubdirectory("cairn-tables-").FullName;
    private readonly RocksDbEnvironment _environment = new(new RocksDbSizes { OpenFiles = 20 });

    [Theory]
    [InlineData("deleted")]
    [InlineData("truncated")]
    [InlineData("replaced")]
    public void Any_table_that_is_not_the_listed_one_is_damage(string damage)
    {
        RocksDbSettings own = Create("own");
        string[] others = List(Create("other"));
        NumberedFiles logs = new(own.Path, IndexLog.FilePrefix);
        Assert.Equal(TableCount, List(own).Length);
        Assert.Empty(IndexVerdict.Read(own, logs).UnexplainedFiles);
        foreach ((string path, string other) in List(own).Zip(others))
        {
            byte[] bytes = File.ReadAllBytes(path);
            File.Delete(path);
            if (damage != "deleted")
            {
                File.WriteAllBytes(path, damage == "truncated" ? bytes[..^1] : File.ReadAllBytes(other));
            }

            Assert.True(Assert.Throws<DriveIoException>(() => IndexVerdict.Read(own, logs)).IsOfIndex);
            File.WriteAllBytes(path, bytes);
        }
    }

    public void Dispose()
    {
        _environment.Dispose();
        Directory.Delete(_root, recursive: true);
    }

    private static string[] List(RocksDbSettings settings) =>
        [.. TableFile.List(settings.Path).Select(number => Path.Combine(settings.Path, TableFile.NameOf(number)))];

    // Tables that do not overlap are moved to the last level, and are not merged.
    private RocksDbSettings Create(string name)
    {
        RocksDbSettings settings = new() { Environment = _environment, Path = Path.Combine(_root, name) };
        RocksDbHandle handle = RocksDbHandle.Open(settings with { Mode = RocksDbMode.Create }, static _ => { });
        for (byte key = 0; key < TableCount; key++)
        {
            IndexChange change = new(IndexFamily.Heads, new[] { key }, new byte[100], false);
            handle.Write(new WriteBatchEncoder(handle.FamilyIds()).Encode([change]).Span);
            handle.Flush();
        }

        handle.Close();
        return settings;
    }
}

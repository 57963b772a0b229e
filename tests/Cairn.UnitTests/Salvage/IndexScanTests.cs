using System.Text;
using Cairn.Drives.Index;
using Cairn.Drives.Index.RocksDb;
using Cairn.Drives.Index.RocksDb.Tables;
using Cairn.Drives.Os;
using Cairn.Drives.Salvage;
using Xunit;

namespace Cairn.UnitTests.Salvage;

// RocksDB writes the files, and is the reference for what they hold.
public sealed class IndexScanTests : IDisposable
{
    private const IndexFamily Family = IndexFamily.Versions;

    private readonly string _root = Directory.CreateTempSubdirectory("cairn-scan-").FullName;
    private readonly RocksDbEnvironment _environment = new();
    private readonly SortedDictionary<string, string> _model = new(StringComparer.Ordinal);
    private readonly Random _random = new(1);

    private string Folder => Path.Combine(_root, "index");

    [Theory]
    [InlineData(0)]
    [InlineData(30, 60)]
    public void A_scan_lists_exactly_the_rows_outside_the_damaged_blocks(params int[] damagedPercents)
    {
        Write(Enumerable.Range(0, 2000));
        string table = Tables()[0];
        byte[] bytes = File.ReadAllBytes(table);
        Array.ForEach(damagedPercents, percent => bytes[bytes.Length * percent / 100] ^= 1);
        File.WriteAllBytes(table, bytes);
        RocksDbHandle handle = RocksDbHandle.Open(Settings(RocksDbMode.ReadOnly), static _ => { });
        ILookup<bool, string> keys = _model.Keys.ToLookup(
            key => Record.Exception(() => handle.TryGet(Family, Encoding.UTF8.GetBytes(key), BlockUse.Kept, out _)) is null);
        handle.Close();

        using IndexScan scan = Scan();

        Assert.InRange(keys[false].Count(), 1, 50);
        Assert.Equal(keys[true], scan.Read(Family).Select(row => Encoding.UTF8.GetString(row.Key)));
        Assert.Equal(keys[false], _model.Keys.Where(key => scan.Lost.Contains(Family, Encoding.UTF8.GetBytes(key))));
    }

    [Fact]
    public void Any_damage_to_a_file_costs_only_named_rows_and_revives_none_unnoticed()
    {
        WriteHistory();
        Dictionary<string, byte[]> files = Tables()
            .Concat([.. Directory.GetFiles(Folder, "MANIFEST-*"), Path.Combine(Folder, "CURRENT")])
            .ToDictionary(path => path, File.ReadAllBytes);
        foreach ((string path, byte[] bytes) in files)
        {
            for (int round = 0; round < 24; round++)
            {
                // The end of a table holds its filter, its block index and its footer.
                int offset = round % 2 == 0 ? _random.Next(bytes.Length) : bytes.Length - 1 - _random.Next(Math.Min(1500, bytes.Length));
                byte[] damaged = round % 3 == 0 ? bytes[..offset] : [.. bytes];
                if (round % 3 == 1)
                {
                    damaged[offset] ^= (byte)(1 << _random.Next(8));
                }
                else if (round % 3 == 2)
                {
                    damaged.AsSpan(offset, Math.Min(512, bytes.Length - offset)).Clear();
                }

                File.WriteAllBytes(path, damaged);
                Check(mayLose: path.EndsWith(".sst", StringComparison.Ordinal), $"{Path.GetFileName(path)} {round} {offset}");
            }

            File.Delete(path);
            Check(mayLose: path.EndsWith(".sst", StringComparison.Ordinal), $"{Path.GetFileName(path)} deleted");
            File.WriteAllBytes(path, bytes);
        }
    }

    [Theory]
    [InlineData("CURRENT")]
    [InlineData("MANIFEST-*")]
    public void Obsolete_tables_revive_nothing(string lost)
    {
        Write(Enumerable.Range(0, 300));
        (string Path, byte[] Bytes) obsolete = (Tables()[0], File.ReadAllBytes(Tables()[0]));
        Write(Enumerable.Range(50, 50), deleted: Enumerable.Range(200, 100), compacts: true);
        Write([60], deleted: [61]);
        Assert.False(File.Exists(obsolete.Path));
        File.WriteAllBytes(obsolete.Path, obsolete.Bytes);
        Array.ForEach(Directory.GetFiles(Folder, lost), File.Delete);

        Check(mayLose: false, lost);
    }

    [Fact]
    public void The_output_of_an_unfinished_compaction_does_not_explain_a_missing_table()
    {
        Write(Enumerable.Range(0, 100));
        Write(Enumerable.Range(50, 100));
        Dictionary<string, byte[]> before = Directory.GetFiles(Folder).ToDictionary(path => path, File.ReadAllBytes);

        // Each opening uses up file numbers, so the output becomes later than the table that is deleted.
        Write([]);
        Write([], compacts: true);
        (string Path, byte[] Bytes) output = (Tables()[^1], File.ReadAllBytes(Tables()[^1]));
        Array.ForEach(Directory.GetFiles(Folder), File.Delete);
        before.ToList().ForEach(file => File.WriteAllBytes(file.Key, file.Value));
        Write([60], deleted: [61]);
        File.Delete(Tables()[^1]);
        File.WriteAllBytes(output.Path, output.Bytes);

        Check(mayLose: true, "deleted during a compaction");
    }

    [Fact]
    public void A_compaction_that_the_manifest_has_lost_costs_nothing()
    {
        Write(Enumerable.Range(0, 100));
        Write(Enumerable.Range(50, 100), deleted: Enumerable.Range(0, 10), compacts: true);
        string manifest = Assert.Single(Directory.GetFiles(Folder, "MANIFEST-*"));
        File.WriteAllBytes(manifest, File.ReadAllBytes(manifest)[..^1]);

        Check(mayLose: false, "last record cut");
    }

    [Fact]
    public void A_filter_clears_the_older_rows_under_a_damaged_block()
    {
        Write(Enumerable.Range(0, 1000));
        Write([0, 500, 999]);
        byte[] bytes = File.ReadAllBytes(Tables()[^1]);
        bytes[20] ^= 1;
        File.WriteAllBytes(Tables()[^1], bytes);

        using IndexScan scan = Scan();

        Assert.InRange(scan.Read(Family).Count(row => row.Doubt != RowDoubt.None), 3, 30);
        Assert.Equal(RowDoubt.Likely, scan.Find(Family, Key(500)).Doubt);
    }

    [Theory]
    [InlineData("*.sst", true)]
    [InlineData("MANIFEST-*", false)]
    public void A_file_of_another_index_is_not_believed(string pattern, bool mayLose)
    {
        WriteHistory();
        Directory.Move(Folder, Path.Combine(_root, "other"));
        _model.Clear();
        WriteHistory();
        string own = Directory.GetFiles(Folder, pattern).Max()!;
        File.Copy(Directory.GetFiles(Path.Combine(_root, "other"), pattern).Max()!, own, overwrite: true);

        Check(mayLose, pattern);
    }

    [Fact]
    public void Malformed_blocks_and_records_are_rejected_without_an_exception()
    {
        for (int round = 0; round < 20_000; round++)
        {
            byte[] bytes = _random.GetItems<byte>([0, 0, 1, 1, 2, 8, 9, 103, 0x80, 0xff], _random.Next(64));
            Assert.Null(Record.Exception(() => (TableBlock.DecodeRows(bytes, out _), ManifestRecords.List(bytes).ToList())));
        }
    }

    public void Dispose()
    {
        _environment.Dispose();
        Directory.Delete(_root, recursive: true);
    }

    private static byte[] Key(int number) => Encoding.UTF8.GetBytes($"o/photos/{number:D5}");

    private RocksDbSettings Settings(RocksDbMode mode) => new() { Environment = _environment, Path = Folder, Mode = mode };

    private IndexScan Scan() => new(Settings(RocksDbMode.ReadOnly), isLogMissing: false);

    private string[] Tables() => [.. TableFile.List(Folder).Select(number => Path.Combine(Folder, TableFile.NameOf(number)))];

    private void WriteHistory()
    {
        Write(Enumerable.Range(0, 100));
        Write(Enumerable.Range(40, 40), deleted: Enumerable.Range(0, 10), compacts: true);
        Write(Enumerable.Range(70, 50), deleted: Enumerable.Range(20, 10));
        Write([25, 75], deleted: [30, 110]);
    }

    /// <summary>Opens the database, and adds one table.</summary>
    private void Write(IEnumerable<int> put, IEnumerable<int>? deleted = null, bool compacts = false)
    {
        List<IndexChange> changes = [];
        foreach (byte[] key in put.Select(Key))
        {
            byte[] row = new byte[200];
            _random.NextBytes(row);
            RowSeal.Write(Family, key, row);
            changes.Add(new IndexChange(Family, key, row, false));
            _model[Encoding.UTF8.GetString(key)] = Convert.ToHexString(row);
        }

        foreach (byte[] key in (deleted ?? []).Select(Key))
        {
            changes.Add(new IndexChange(Family, key, default, true));
            _model.Remove(Encoding.UTF8.GetString(key));
        }

        RocksDbMode mode = PathStatus.IsFolder(Folder) ? RocksDbMode.Open : RocksDbMode.Create;
        RocksDbHandle handle = RocksDbHandle.Open(Settings(mode), static _ => { });
        handle.Write(new WriteBatchEncoder(handle.FamilyIds()).Encode(changes).Span);
        handle.Flush();
        if (compacts)
        {
            handle.Compact(Family);
        }

        handle.Close();
    }

    private void Check(bool mayLose, string damage)
    {
        using IndexScan scan = Scan();
        Dictionary<string, ScannedRow> rows = scan.Read(Family).ToDictionary(row => Encoding.UTF8.GetString(row.Key));
        Assert.True(mayLose || !scan.Lost.HasAny(Family), $"{damage}: rows are reported as lost");
        foreach (string key in _model.Keys.Union(rows.Keys))
        {
            bool isFound = rows.TryGetValue(key, out ScannedRow row);
            bool isRight = isFound && Convert.ToHexString(row.Value!) == _model.GetValueOrDefault(key);
            bool isNamed = scan.Lost.Contains(Family, Encoding.UTF8.GetBytes(key)) && (!isFound || row.Doubt != RowDoubt.None);
            Assert.True(isRight || isNamed, $"{damage}: {key} is silently wrong");
        }
    }
}

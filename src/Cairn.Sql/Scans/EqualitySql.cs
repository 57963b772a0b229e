using Cairn.Sql.Files;
using Cairn.Sql.Parquet;
using Cairn.Tables;
using Cairn.Tables.Engine;
using Cairn.Tables.Iceberg;

namespace Cairn.Sql.Scans;

/// <summary>Writes the SQL that applies equality deletes to a group of data files with the same schema.</summary>
/// <remarks>
/// A row is deleted if a delete file with a higher sequence number has the same key values, where NULL equals NULL. That file must be
/// in the row's partition, or unpartitioned. Both sides carry these numbers, so one join serves all delete files with the same keys.
/// </remarks>
internal sealed class EqualitySql(IReadOnlyList<ScanFile> group, FileLease files)
{
    private const string Sequence = "\"cairn.sequence\"";
    private const string PartitionNumber = "\"cairn.partition\"";

    private readonly DataFile[] _deletes =
        [.. group.SelectMany(rows => rows.Deletes).Where(file => file.IsEqualityDeletes).DistinctBy(file => file.Path)];

    private readonly Dictionary<Partition, int> _partitions = [];

    /// <summary>Returns the further columns that the data files must select, each after a comma.</summary>
    public string SelectKeys() =>
        _deletes.Length == 0 ? "" : $", {ListKeys([.. group.Select(rows => rows.File)], group[0].EqualityFields)}";

    /// <summary>Returns the joins that remove the deleted rows from the relation "data".</summary>
    public string Join() => string.Concat(_deletes
        .GroupBy(file => (Ids: string.Join(' ', file.EqualityIds), file.Partition!.IsGlobal))
        .Select((same, index) => Join([.. same], $"deletes{index}", same.Key.IsGlobal)));

    private static string NameOf(SchemaField key) => $"\"cairn.key{key.Id}\"";

    private string Join(DataFile[] deletes, string alias, bool isGlobal)
    {
        SchemaField[] keys = [.. group[0].EqualityFields.Where(key => deletes[0].EqualityIds.Contains(key.Id))];
        IEnumerable<string> selects = deletes.GroupBy(file => files.Take(file).Footer.Signature)
            .Select(same => $"SELECT {ListKeys([.. same], keys)} FROM {ScanSql.Source([.. same], files)}");
        IEnumerable<string> matches = keys.Select(NameOf).Concat(isGlobal ? [] : [PartitionNumber])
            .Select(name => $"data.{name} IS NOT DISTINCT FROM {alias}.{name}");
        return $" ANTI JOIN ({string.Join(" UNION ALL ", selects)}) AS {alias} "
            + $"ON {string.Join(" AND ", matches)} AND data.{Sequence} < {alias}.{Sequence}";
    }

    private string ListKeys(DataFile[] sources, IReadOnlyList<SchemaField> keys) => SqlText.List(
    [
        .. keys.Select(key => $"{ReadKey(sources, key)} AS {NameOf(key)}"),
        $"{ScanSql.ByFile(sources.Select(file => file.SequenceNumber))} AS {Sequence}",
        $"{ScanSql.ByFile(sources.Select(NumberPartition))} AS {PartitionNumber}",
    ]);

    private long NumberPartition(DataFile file)
    {
        _partitions.TryAdd(file.Partition!, _partitions.Count);
        return _partitions[file.Partition!];
    }

    private string ReadKey(DataFile[] sources, SchemaField key)
    {
        DataFile file = sources[0];
        ParquetFooter footer = files.Take(file).Footer;
        if (file.IsDeletes && footer.Find(key.Column) is null)
        {
            throw new TableException(
                TableError.Damaged, $"The equality delete file {file.Path} lacks the column {key.Column.Name}. Roll back its commit.");
        }

        string column = ScanSql.Project([key.Column], sources, files).Single();
        return key.Path.Aggregate(column, (value, name) => $"struct_extract({value}, {SqlText.Text(name)})");
    }
}

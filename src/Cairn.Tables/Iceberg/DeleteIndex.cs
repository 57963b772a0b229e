namespace Cairn.Tables.Iceberg;

/// <summary>Finds the delete files that apply to each data file. See "Scan Planning" in Iceberg's table specification.</summary>
internal sealed class DeleteIndex
{
    // Each equality delete file applies to all older files of its partition, so the pairs grow with the square of the commits.
    private const int MaxEqualityPairs = 4_000_000;

    private readonly ILookup<string?, DataFile> _positionsByPath;
    private readonly ILookup<Partition?, DataFile> _positionsByPartition;
    private readonly ILookup<Partition?, DataFile> _equalities;
    private readonly SchemaField[] _fields;
    private int _equalityPairs;

    /// <exception cref="TableException">Damaged: the equality deletes cannot be applied.</exception>
    public DeleteIndex(IReadOnlyList<DataFile> files, Func<int, SchemaField?> findField)
    {
        _positionsByPath = files.Where(file => file.IsPositionDeletes).ToLookup(file => file.ReferencedPath);
        _positionsByPartition = _positionsByPath[null].ToLookup(file => file.Partition);
        _equalities = files.Where(file => file.IsEqualityDeletes)
            .ToLookup(file => file.Partition is { IsGlobal: true } ? null : file.Partition);
        _fields = [.. files.SelectMany(file => file.EqualityIds).Distinct().Select(id => findField(id)
            ?? throw Unreadable($"no schema of the table has a primitive field with the ID {id}"))];
        if (_fields.Length > 0 && files.FirstOrDefault(file => file.Partition is null) is { } unplaced)
        {
            throw Unreadable($"the partition of the file {unplaced.Path} does not match its spec");
        }
    }

    public ScanFile Attach(DataFile rows)
    {
        // Position deletes name their data files, so reading too many of them is harmless.
        IEnumerable<DataFile> shared =
            rows.Partition is null ? _positionsByPath[null] : _positionsByPartition[rows.Partition].Concat(_positionsByPartition[null]);
        IEnumerable<DataFile> positions =
            _positionsByPath[rows.Path].Concat(shared).Where(file => file.SequenceNumber >= rows.SequenceNumber);
        DataFile[] equalities =
            [.. _equalities[rows.Partition].Concat(_equalities[null]).Where(file => file.SequenceNumber > rows.SequenceNumber)];
        _equalityPairs += equalities.Length;
        if (_equalityPairs > MaxEqualityPairs)
        {
            throw Unreadable($"they form more than {MaxEqualityPairs} pairs with data files");
        }

        return new ScanFile(rows, [.. positions, .. equalities]) { EqualityFields = equalities.Length > 0 ? _fields : [] };
    }

    private static TableException Unreadable(string cause) =>
        new(TableError.Damaged, $"The equality delete files cannot be applied, because {cause}. Compact the table.");
}

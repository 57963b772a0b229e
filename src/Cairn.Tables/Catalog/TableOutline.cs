using Cairn.Tables.Schemas;

namespace Cairn.Tables.Catalog;

/// <summary>The part of a table's state that writers of rows need. Its size does not grow with the table's history.</summary>
/// <remarks>Purpose: a node takes rows for many more tables than it can keep the whole metadata of.</remarks>
internal sealed record TableOutline
{
    private const int BaseBytes = 1536;

    // For each column, lane or spelling.
    private const int ItemBytes = 160;

    public required string Id { get; init; }

    /// <summary>The ETag of the root.</summary>
    public required string ETag { get; init; }

    /// <summary>The version of the root.</summary>
    public long Version { get; init; }

    /// <inheritdoc cref="TableProperties.Horizon"/>
    public long Horizon { get; init; }

    public required TableName Name { get; init; }

    public required DateTimeOffset? Dropped { get; init; }

    /// <summary>Cairn writes to the table and looks after it. A table that another engine has made is only read.</summary>
    public required bool IsManaged { get; init; }

    public required TableSettings Settings { get; init; }

    /// <summary>For each lane, the number of the last object that is in the files.</summary>
    public required IReadOnlyDictionary<string, long> Folded { get; init; }

    /// <inheritdoc cref="TableProperties.Offsets"/>
    public required IReadOnlyDictionary<string, PartitionOffset> Offsets { get; init; }

    /// <summary>Whether the table has the property <see cref="TableProperties.Fence"/>.</summary>
    public bool IsFenced { get; init; }

    public required int SchemaId { get; init; }

    public required RowShape Shape { get; init; }

    public int ColumnCount => Shape.Columns.Count;

    public Spellings Spellings { get; init; } = Spellings.None;

    /// <inheritdoc cref="TableProperties.AllSpellings"/>
    public bool HasAllSpellings { get; init; } = true;

    /// <summary>The names of the columns of the primary key, in its order. Empty if the table has none.</summary>
    public IReadOnlyList<string> PrimaryKey => Settings.HasUniqueIds ? Shape.KeyNames : [];

    /// <summary>The table was created with PostgreSQL's semantics, and has only its declared columns.</summary>
    public bool IsExact => IsManaged && !Shape.HasFixedColumns;

    public bool HasIds =>
        !IsExact || Shape.IdColumn is { Type: "string" or "int" or "long" or "uuid", Rules.Type: not ColumnRules.Json };

    /// <summary>An estimate of its memory.</summary>
    public long SizeBytes => BaseBytes + ((long)ItemBytes * (ColumnCount + Folded.Count + Offsets.Count + (2 * Spellings.Names.Count)));

    /// <summary>Describes a table that is not stored, for a preview.</summary>
    public static TableOutline OfNewTable(TableSettings settings, IReadOnlyList<Column> columns) => new()
    {
        Id = "",
        ETag = "",
        Name = TableName.Parse("preview"),
        Dropped = null,
        IsManaged = true,
        Settings = settings,
        Folded = new Dictionary<string, long>(),
        Offsets = new Dictionary<string, PartitionOffset>(),
        SchemaId = 0,
        Shape = new RowShape(columns),
    };

    public bool IsCalled(TableName name) => Dropped is null && Name == name;

    public TableOutline RequireManaged() => IsManaged
        ? this
        : throw TableException.Invalid($"The table {Name} is read-only in Cairn. Change it with the engine that created it.");

    /// <summary>Returns the name of the column by which the row API addresses a row.</summary>
    public string RequireIdColumn()
    {
        if (!HasIds)
        {
            throw TableException.NotSupported(
                $"The rows of the table {Name} have no ID, which needs a primary key of one text, integer or UUID "
                + "column. Send all values in the payload, and use SQL to read, update and delete rows.");
        }

        return Shape.IdColumn?.Name ?? FixedColumns.Id.Name;
    }
}

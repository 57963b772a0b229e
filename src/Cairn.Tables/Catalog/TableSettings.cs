using System.Text.Json.Serialization;

namespace Cairn.Tables.Catalog;

/// <summary>What a user sets for one table.</summary>
public sealed record TableSettings
{
    /// <summary>Rows at which the log is folded; 0 takes the node's setting.</summary>
    public int BufferSize { get; init; }

    /// <summary>0 takes the node's setting.</summary>
    public int FlushIntervalSeconds { get; init; }

    /// <summary>Days after which rows are dropped, by their timestamp; 0 keeps them.</summary>
    public int RetentionDays { get; init; }

    /// <summary>The column by which the rows of an exact table expire. Only its field ID is stored.</summary>
    [JsonIgnore]
    public string? RetentionColumn { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? RetentionFieldId { get; init; }

    public bool IsBackupEnabled { get; init; } = true;

    /// <summary>One of uuid, snowflake, custom and user_provided.</summary>
    public string IdStrategy { get; init; } = "uuid";

    public string IdPrefix { get; init; } = "";

    /// <summary>With user_provided: whether a row without an id gets one, instead of being refused.</summary>
    public bool IsIdGenerated { get; init; }

    /// <summary>0 means 255.</summary>
    public int IdMaxLength { get; init; }

    public string IdPattern { get; init; } = "";

    public string IdAllowedCharacters { get; init; } = "";

    /// <summary>Only the row of an id that was written last counts.</summary>
    public bool HasUniqueIds { get; init; }

    /// <summary>A row with a value that does not fit its column is refused. Otherwise the value goes to the column _rest.</summary>
    public bool RejectsMisfits { get; init; }

    /// <summary>A new key becomes a column only while the table has fewer columns than this. Null means the general limit.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? AutoColumns { get; init; }

    /// <summary>Columns by which rows are sorted within a file, before the timestamp.</summary>
    public IReadOnlyList<string> SortBy { get; init; } = [];

    /// <summary>Free text for the user; Cairn does not read it.</summary>
    public IReadOnlyDictionary<string, string> Properties { get; init; } = new Dictionary<string, string>();

    internal int MaxAutoColumns => AutoColumns ?? TableLimits.Columns;

    /// <summary>Returns a warning if a table with this many columns has used nine tenths of those that it adds for new keys.</summary>
    public string? WarnOfColumns(int count) => count * 10 < MaxAutoColumns * 9 || count > MaxAutoColumns + 1
        ? null
        : $"The table has {count} columns. From {MaxAutoColumns} on, the values of new keys go to the column _rest. Group rarely used "
            + $"fields into one nested JSON object. {TableLimits.ColumnRemedy}";
}

using Cairn.Tables;
using Cairn.Tables.Catalog;

namespace Cairn.TablesApi.Contracts;

/// <summary>A table's settings as callers send and get them. In a request, null leaves a setting as it is.</summary>
internal sealed record TableConfig
{
    public int? BufferSize { get; set; }
    public int? FlushIntervalSeconds { get; set; }
    public int? RetentionDays { get; set; }
    public string? RetentionColumn { get; set; }
    public bool? BackupEnabled { get; set; }
    public IReadOnlyDictionary<string, string>? Properties { get; set; }
    public string? IdStrategy { get; set; }
    public string? IdPrefix { get; set; }
    public bool? AutoGenerateId { get; set; }
    public IdRules? IdValidation { get; set; }
    public bool? UniqueId { get; set; }
    public bool? RejectMisfits { get; set; }
    public int? AutoColumns { get; set; }
    public IReadOnlyList<string>? SortBy { get; set; }

    public static TableConfig Of(TableSettings settings) => new()
    {
        BufferSize = settings.BufferSize,
        FlushIntervalSeconds = settings.FlushIntervalSeconds,
        RetentionDays = settings.RetentionDays,
        RetentionColumn = settings.RetentionColumn,
        BackupEnabled = settings.IsBackupEnabled,
        Properties = settings.Properties,
        IdStrategy = settings.IdStrategy,
        IdPrefix = settings.IdPrefix,
        AutoGenerateId = settings.IsIdGenerated,
        IdValidation =
            new() { MaxLength = settings.IdMaxLength, Pattern = settings.IdPattern, AllowedChars = settings.IdAllowedCharacters },
        UniqueId = settings.HasUniqueIds,
        RejectMisfits = settings.RejectsMisfits,
        AutoColumns = settings.AutoColumns,
        SortBy = settings.SortBy,
    };

    public TableSettings ApplyTo(TableSettings settings) => settings with
    {
        BufferSize = BufferSize ?? settings.BufferSize,
        FlushIntervalSeconds = FlushIntervalSeconds ?? settings.FlushIntervalSeconds,
        RetentionDays = RetentionDays ?? settings.RetentionDays,
        RetentionColumn = RetentionColumn,
        IsBackupEnabled = BackupEnabled ?? settings.IsBackupEnabled,
        Properties = Properties?.Values.Contains(null) == true
            ? throw TableException.Invalid("The values in properties must be strings, not null.")
            : Properties ?? settings.Properties,
        IdStrategy = string.IsNullOrEmpty(IdStrategy) ? settings.IdStrategy : IdStrategy,
        IdPrefix = IdPrefix ?? settings.IdPrefix,
        IsIdGenerated = AutoGenerateId ?? settings.IsIdGenerated,
        IdMaxLength = IdValidation?.MaxLength ?? settings.IdMaxLength,
        IdPattern = IdValidation?.Pattern ?? settings.IdPattern,
        IdAllowedCharacters = IdValidation?.AllowedChars ?? settings.IdAllowedCharacters,
        HasUniqueIds = UniqueId ?? settings.HasUniqueIds,
        RejectsMisfits = RejectMisfits ?? settings.RejectsMisfits,
        AutoColumns = AutoColumns ?? settings.AutoColumns,
        SortBy = SortBy is null ? settings.SortBy : Given.List(SortBy, "sort_by"),
    };

    public sealed record IdRules
    {
        public int? MaxLength { get; set; }
        public string? Pattern { get; set; }
        public string? AllowedChars { get; set; }
    }
}

using Cairn.Tables.Engine;
using Cairn.Tables.Schemas;
using Cairn.Tables.Streaming;

namespace Cairn.TablesApi.Contracts;

/// <summary>The documents that callers get. In JSON the names are in snake case, and null is left out.</summary>
internal static class Answers
{
    public sealed record Failure(string Error, int? Position = null, IReadOnlyList<string>? Errors = null);

    public sealed record Done(string Message, string? NodeId = null, bool Success = true);

    public sealed record Written(bool Success, string Message, string NodeId, string Id, IReadOnlyList<string>? Warnings = null);

    public sealed record BatchWritten(
        bool Success, string Message, string NodeId, int RecordsCount, IReadOnlyList<string> Errors, IReadOnlyList<string?> Ids)
    {
        public IReadOnlyList<string>? Warnings { get; init; }
    }

    public sealed record Loaded(bool Success, string Message, long RecordsCount, IReadOnlyList<string> Warnings);

    public sealed record Previewed(
        IReadOnlyList<ColumnDeclaration> Columns, IReadOnlyList<IReadOnlyList<string?>> Rows, long RecordsCount,
        IReadOnlyList<string> Warnings);

    public sealed record Deleted(bool Success, string Message, long DeletedCount, IReadOnlyList<string> Errors);

    public sealed record Page(
        string ResultJson, bool HasMore, string NextCursor, IReadOnlyList<ResultColumn> Columns, bool Cached)
    {
        public IReadOnlyList<string>? Warnings { get; init; }
    }

    public sealed record Estimate(bool DryRun, long Files, long SizeBytes, long Rows);

    public sealed record Stats(
        long RecordCount, long LogRecordCount, long FileCount, long SizeBytes, DateTimeOffset? OldestRecord = null,
        DateTimeOffset? NewestRecord = null);

    /// <summary>The id is text, because JavaScript would round the number.</summary>
    public sealed record Snapshot(string Id, DateTimeOffset Time, string Operation, long RecordCount);

    public sealed record Table(string Name, TableConfig Config, DateTimeOffset CreatedAt, string Status, Stats Stats)
    {
        public DateTimeOffset? LastWrite { get; init; }
        public required IReadOnlyList<ColumnDeclaration> Columns { get; init; }
        public IReadOnlyList<Snapshot>? Snapshots { get; init; }
        public required string MetadataLocation { get; init; }
    }

    public sealed record TableList(IReadOnlyList<Table> Tables, int Total);

    public sealed record OneTable(Table TableInfo, Stats Stats);

    public sealed record Dropped(bool Success, string Message, int FilesDeleted);

    public sealed record BackedUp(bool Success, string Message, string BackupId, DateTimeOffset Timestamp);

    public sealed record Restored(bool Success, string Message, string BackupFile, string Duration)
    {
        public int EntriesTotal { get; init; }
        public int EntriesOk { get; init; }
        public int EntriesSkipped { get; init; }
        public int EntriesError { get; init; }
        public required IReadOnlyList<string> Errors { get; init; }
        public required Dictionary<string, string> Details { get; init; }
    }

    public sealed record Backup(string ObjectName, string NodeId, DateTimeOffset Timestamp, long Size, DateTimeOffset LastModified);

    public sealed record BackupList(IReadOnlyList<Backup> Backups, int Total);

    public sealed record BackupState(
        string NodeId, Dictionary<string, string> BackupStatus, string HealthStatus, DateTimeOffset? LastBackup = null,
        DateTimeOffset? NextBackup = null);

    public sealed record Health(string Status, DateTimeOffset Timestamp, string Version, Dictionary<string, string> Details);

    public sealed record Node(string Id, string Status, string Type, string Address, long LastSeen);

    public sealed record Status(DateTimeOffset Timestamp, IReadOnlyList<Node> Nodes, int TotalNodes, IReadOnlyList<string> Warnings)
    {
        public required Dictionary<string, long> BufferStats { get; init; }
        public required Dictionary<string, long> RedisStats { get; init; }
        public required Dictionary<string, long> MinioStats { get; init; }
        public IReadOnlyList<SourceStatus>? Sources { get; init; }
    }

    /// <summary>A client that finds no formats knows that the release would ignore a mapping and a dry run.</summary>
    public sealed record SourceList(IReadOnlyList<SourceStatus> Sources, IReadOnlyList<string> Formats);

    public sealed record SourcePut(
        string Message, string? NodeId = null, bool Success = true, IReadOnlyList<string>? Warnings = null, SourcePreview? Preview = null);

    public sealed record Figures(
        DateTimeOffset Timestamp, Dictionary<string, double> PerformanceMetrics, Dictionary<string, long> ResourceUsage,
        Dictionary<string, string> SystemInfo);

    public sealed record Token(string AccessToken, string RefreshToken, long ExpiresIn, string TokenType = "Bearer");

    /// <summary>As OAuth 2 and Iceberg's clients read it.</summary>
    public sealed record OAuthToken(string AccessToken, long ExpiresIn, string TokenType, string IssuedTokenType);

    public sealed record OAuthFailure(string Error, string ErrorDescription);

    public sealed record CatalogFailure(CatalogProblem Error);

    public sealed record CatalogProblem(string Message, string Type, int Code);
}

using System.Text.Json;
using Cairn.Tables.Schemas;

namespace Cairn.TablesApi.Contracts;

/// <summary>The documents that callers send. In JSON the names are in snake case, and a field that is not here is refused.</summary>
internal static class Requests
{
    /// <summary>The fields are left as JSON, so that one bad record does not make a whole batch unreadable.</summary>
    public record Row
    {
        public JsonElement Id { get; set; }
        public JsonElement Timestamp { get; set; }
        public JsonElement Payload { get; set; }
    }

    /// <summary>The row stands in data, or at the top.</summary>
    public sealed record Write : Row
    {
        public string? Table { get; set; }
        public Row? Data { get; set; }
    }

    public sealed record WriteBatch
    {
        public string? Table { get; set; }
        public List<Row?>? Records { get; set; }
    }

    public sealed record Update : Row
    {
        public string? Table { get; set; }
        public bool Partial { get; set; }
    }

    public sealed record Delete
    {
        public string? Table { get; set; }
        public List<string>? Ids { get; set; }

        /// <summary>Has no effect: a deleted row stays in older snapshots until they expire.</summary>
        public bool SoftDelete { get; set; }
    }

    public sealed record Query
    {
        public string? Sql { get; set; }
        public int? Limit { get; set; }
        public string? Cursor { get; set; }
        public List<JsonElement>? Params { get; set; }
        public string? Format { get; set; }
        public bool DryRun { get; set; }
        public double MaxAgeSeconds { get; set; }
        public string? QueryId { get; set; }
    }

    public sealed record CreateTable
    {
        public string? TableName { get; set; }
        public TableConfig? Config { get; set; }
        public List<ColumnDeclaration>? Columns { get; set; }
        public bool IfNotExists { get; set; }
    }

    public sealed record AlterTable
    {
        public List<SchemaChange>? Changes { get; set; }
    }

    public sealed record BackUp
    {
        /// <summary>Has no effect: a request always makes a backup.</summary>
        public bool Force { get; set; }
    }

    public sealed record Restore
    {
        public string? BackupFile { get; set; }
        public bool? FromLatest { get; set; }
        public bool DryRun { get; set; }
        public bool Overwrite { get; set; }
        public bool Validate { get; set; }

        /// <summary>Has no effect.</summary>
        public bool Parallel { get; set; }
        public Dictionary<string, string>? Filters { get; set; }
        public List<string>? KeyPatterns { get; set; }
        public List<string>? MetadataFiles { get; set; }
    }

    /// <summary>This is not a record, because a record would print its secrets.</summary>
    public sealed class PutSource
    {
        public string? Table { get; set; }
        public string? Topic { get; set; }
        public string? Brokers { get; set; }
        public string? Start { get; set; }
        public string? Format { get; set; }
        public List<string>? Key { get; set; }
        public string? Time { get; set; }
        public string? Delete { get; set; }
        public bool? Metadata { get; set; }
        public bool DryRun { get; set; }
        public bool? Sasl { get; set; }
        public string? SaslUsername { get; set; }
        public string? SaslPassword { get; set; }
        public string? SaslMechanism { get; set; }
        public bool? Tls { get; set; }
        public bool? TlsSkipVerify { get; set; }
        public string? CertAuthority { get; set; }
        public string? ClientTlsCert { get; set; }
        public string? ClientTlsKey { get; set; }
    }

    public sealed record ResumeSource
    {
        public string? Start { get; set; }
    }

    public sealed record SignIn
    {
        public string? ApiKey { get; set; }
        public string? ApiSecret { get; set; }
    }

    public sealed record Refresh
    {
        public string? RefreshToken { get; set; }
    }

    public sealed record Revoke
    {
        public string? Token { get; set; }
    }
}

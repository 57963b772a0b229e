using System.Text.Json.Serialization;

namespace Cairn.Tables.Backups;

/// <param name="Id">The table's id.</param>
/// <param name="Name">Its name at the time.</param>
/// <param name="Metadata">The key of its metadata file.</param>
/// <param name="Snapshot">Null if it had no rows.</param>
/// <param name="Schema">The id of its schema.</param>
/// <param name="Settings">As the table's property holds them; null for tables of other engines.</param>
internal sealed record BackupEntry(string Id, string Name, string Metadata, long? Snapshot, int Schema, string? Settings)
{
    /// <summary>The Kafka offsets that belong to the snapshot, as the table's property holds them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Offsets { get; init; }
}

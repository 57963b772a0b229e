namespace Cairn.Client.S3;

/// <summary>The status of a bucket's journal table and inventory table.</summary>
/// <param name="Journal">CREATING, ACTIVE or FAILED.</param>
/// <param name="Inventory">DISABLED, BACKFILLING, ACTIVE or FAILED.</param>
/// <param name="JournalDays">How long the journal keeps a record; null for no limit.</param>
/// <param name="LagSeconds">The age of the next change that the tables lack, or 0. It is null if the server is not Cairn.</param>
/// <param name="Error">Why a table has the status FAILED; otherwise null.</param>
public sealed record S3MetadataStatus(string Journal, string Inventory, int? JournalDays, long? LagSeconds, string? Error);

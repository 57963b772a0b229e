namespace Cairn.Tables.Catalog;

/// <summary>Identifies a Kafka message by its offset and a hash of its time and value.</summary>
internal sealed record MessageMark(long Offset, string Hash);

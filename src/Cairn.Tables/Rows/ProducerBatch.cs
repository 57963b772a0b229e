namespace Cairn.Tables.Rows;

/// <summary>Names a batch so that it is written once, however often it is sent. Sequences count from 1 without gaps.</summary>
public sealed record ProducerBatch(string Producer, long Sequence);

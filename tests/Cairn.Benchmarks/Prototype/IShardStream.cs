namespace Cairn.Benchmarks.Prototype;

/// <summary>Writes or reads one shard after another on one drive, record by record. Every call blocks.</summary>
internal interface IShardStream : IDisposable
{
    void BeginWrite(long piece, long pieceBytes);

    /// <summary>The record's content is undefined afterward.</summary>
    void Write(ShardRecord record);

    /// <summary>Returns when the shard is durable.</summary>
    void EndWrite();

    void BeginRead(long piece, long pieceBytes);

    void Read(ShardRecord record);
}

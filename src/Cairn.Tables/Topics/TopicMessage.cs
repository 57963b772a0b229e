namespace Cairn.Tables.Topics;

/// <summary>A Kafka message. Its time, key and value can each be missing.</summary>
public readonly record struct TopicMessage(long Offset, DateTimeOffset? Time, byte[]? Key, byte[]? Value)
{
    private const int OverheadBytes = 128;

    /// <summary>An estimate of its memory.</summary>
    public long SizeBytes => (long)OverheadBytes + (Key?.Length ?? 0) + (Value?.Length ?? 0);
}

namespace Cairn.Drives.Index.Log;

/// <summary>Decides from recent records and syncs how many zeros are worth writing ahead of a log.</summary>
/// <remarks>
/// Purpose: zeros save one flush for each record, but double the bytes. That pays on a hard disk and for a single
/// client, and does not pay for the large batches of a busy SSD.
/// Concurrency: the log's writer.
/// </remarks>
internal sealed class ZeroPolicy
{
    /// <summary>A hard disk writes this much in about the time of one sync.</summary>
    public const int MaxBytes = 2 << 20;

    public const int MinBytes = 64 << 10;

    // A sync writes a whole page anyway, so zeros for smaller records pay on any device.
    private const int PageBytes = 4096;

    // A tenth of a hard disk's speed, so the zeros for a record cost at most a tenth of the sync that they save.
    private const int BytesPerMicrosecond = 16;

    // Fewer than one record in a hundred then waits for zeros, which keeps them out of the p99.
    private const int RecordsAhead = 256;

    private const int Weight = 16;

    private double _recordBytes;
    private double _syncMicroseconds;

    public void NoteRecord(int sizeBytes) => _recordBytes += (sizeBytes - _recordBytes) / Weight;

    /// <remarks>The estimate falls at once and rises slowly, because a busy CPU makes some syncs look slow.</remarks>
    public void NoteSync(TimeSpan duration)
    {
        double average = _syncMicroseconds + (duration.TotalMicroseconds - _syncMicroseconds) / Weight;
        _syncMicroseconds = Math.Min(average, duration.TotalMicroseconds);
    }

    /// <param name="usedBytes">The size of the file's records. A file that is hardly used gets few zeros.</param>
    /// <returns>Zero if appending is cheaper.</returns>
    public int ComputeBytes(long usedBytes)
    {
        double maxRecordBytes = Math.Clamp(_syncMicroseconds * BytesPerMicrosecond, PageBytes, MaxBytes / 8);
        return _recordBytes > maxRecordBytes
            ? 0
            : (int)Math.Clamp(Math.Min(_recordBytes * RecordsAhead, usedBytes), MinBytes, MaxBytes);
    }
}

namespace Cairn.Backup;

/// <summary>Counts the work of a command on one bucket, and passes on what the user has to know.</summary>
/// <remarks>Concurrency: any caller.</remarks>
public sealed class BackupProgress(Action<string> tell)
{
    private long _keyCount;
    private long _versionCount;
    private long _bytes;
    private long _failureCount;
    private long _damagedCopyCount;

    public long KeyCount => Interlocked.Read(ref _keyCount);

    public long VersionCount => Interlocked.Read(ref _versionCount);

    public long Bytes => Interlocked.Read(ref _bytes);

    public long FailureCount => Interlocked.Read(ref _failureCount);

    /// <summary>The number of items that are intact in only one of their two files.</summary>
    public long DamagedCopyCount => Interlocked.Read(ref _damagedCopyCount);

    public void AddKey() => Interlocked.Increment(ref _keyCount);

    public void AddVersion() => Interlocked.Increment(ref _versionCount);

    public void AddBytes(long bytes) => Interlocked.Add(ref _bytes, bytes);

    public void Tell(string line) => tell(line);

    public void Fail(string subject, string reason)
    {
        Interlocked.Increment(ref _failureCount);
        Tell($"FAILED   {subject}: {reason}");
    }

    public void FailCopy(string subject, string reason)
    {
        Interlocked.Increment(ref _damagedCopyCount);
        Tell($"FAILED   one copy of {subject}: {reason} The other copy is intact, so nothing is lost.");
    }
}

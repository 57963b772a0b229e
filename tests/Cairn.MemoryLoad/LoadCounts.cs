namespace Cairn.MemoryLoad;

/// <summary>What all clients have seen so far.</summary>
internal sealed class LoadCounts
{
    private long _bytes;
    private long _verified;
    private long _slowDowns;
    private long _failures;

    /// <summary>Uploaded and acknowledged, or downloaded and verified.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Wrong bytes, and every error other than 503 SlowDown with Retry-After.</summary>
    public long Failures => Volatile.Read(ref _failures);

    public void AddBytes(long bytes) => Interlocked.Add(ref _bytes, bytes);

    public void AddVerified() => Interlocked.Increment(ref _verified);

    public void AddSlowDown() => Interlocked.Increment(ref _slowDowns);

    public void AddFailure(string text)
    {
        // The time has the format of the nodes' logs, so that the two can be compared.
        Interlocked.Increment(ref _failures);
        Console.WriteLine($"FAILED: {DateTime.UtcNow:yyyy-MM-dd HH:mm:ss.fff} {text.ReplaceLineEndings(" ")}");
    }

    public override string ToString() => $"{_verified} objects verified, {Bytes >> 20} MiB, {_slowDowns} SlowDown, {Failures} failures";
}

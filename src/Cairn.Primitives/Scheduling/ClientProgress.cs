namespace Cairn.Primitives.Scheduling;

/// <summary>Counts what a node does for clients, so that background work can see whether it slows them down.</summary>
/// <remarks>Concurrency: any caller.</remarks>
public sealed class ClientProgress
{
    /// <summary>Moving this many bytes costs about as much processor time as handling one small object.</summary>
    public const long UnitBytes = 256 << 10;

    private const int CallsPerRequest = 4;

    private long _bytes;

    /// <summary>The total, in units of about one small request.</summary>
    public double Units => (double)Interlocked.Read(ref _bytes) / UnitBytes;

    /// <summary>Reports the arrival of a request. How long it stays open does not matter.</summary>
    public void NoteRequest() => Interlocked.Add(ref _bytes, UnitBytes);

    /// <summary>Reports a drive call of another node. It does not count if it is background work.</summary>
    public void NoteDriveCall() => NoteTransfer(UnitBytes / CallsPerRequest);

    /// <summary>Reports a step of an upload or a download. It does not count if it is background work.</summary>
    public void NoteTransfer(long bytes)
    {
        if (!BackgroundScope.IsActive)
        {
            Interlocked.Add(ref _bytes, bytes);
        }
    }
}

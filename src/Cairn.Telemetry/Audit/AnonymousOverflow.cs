namespace Cairn.Telemetry.Audit;

/// <summary>Diverts a flood of requests without credentials to other files, so that it cannot rotate the records of users away.</summary>
/// <remarks>
/// Invariant: in each period of the rotation, such requests add at most half a file to the audit file. A restart begins a new count.
/// Concurrency: any thread.
/// </remarks>
internal sealed class AnonymousOverflow(AuditWriter writer, AuditRotation rotation, TimeProvider time)
{
    private readonly Lock _gate = new();
    private long _period;
    private long _bytes;

    /// <returns>False if the record still belongs in the audit file.</returns>
    public bool TryAppend(ReadOnlySpan<byte> line)
    {
        long period = time.GetUtcNow().UtcTicks / rotation.Period.Ticks;
        lock (_gate)
        {
            (_period, _bytes) = (period, (period == _period ? _bytes : 0) + line.Length);
            if (_bytes <= rotation.SizeBytes / 2)
            {
                return false;
            }
        }

        writer.Append(line, isAnonymous: true);
        return true;
    }
}

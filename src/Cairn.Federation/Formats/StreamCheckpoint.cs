namespace Cairn.Federation.Formats;

/// <summary>How far this site has merged the log of another one.</summary>
/// <param name="Generation">Drawn whenever it begins to follow anew.</param>
/// <param name="Position">Everything up to here is merged or queued.</param>
internal sealed record StreamCheckpoint(ulong Generation, long Position)
{
    /// <summary>Of the segment at the position, if known. A log that was rolled back has another segment there.</summary>
    public ulong? Fingerprint { get; init; }

    /// <inheritdoc cref="SiteProgress.Complete"/>
    public DateTimeOffset? Complete { get; init; }

    /// <inheritdoc cref="SiteProgress.EndedExcuse"/>
    public string? EndedExcuse { get; init; }

    public SiteCalls.Place ToPlace() => new(Generation, Position) { Fingerprint = Fingerprint };
}

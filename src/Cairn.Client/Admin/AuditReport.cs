namespace Cairn.Client.Admin;

/// <summary>A page of the nodes' audit files.</summary>
/// <param name="Requests">The newest first. A page may be empty and still have a next one.</param>
/// <param name="Lost">Records that the searched part of the files says were lost, and lines of it that cannot be read.</param>
/// <param name="Unrecorded">Nodes that have no audit file.</param>
/// <param name="Missing">Nodes that did not answer, or cannot read their file.</param>
/// <param name="AsOf">When the nodes were asked.</param>
public sealed record AuditReport(
    IReadOnlyList<RequestReport> Requests, long Lost, IReadOnlyList<string> Unrecorded, IReadOnlyList<string> Missing, DateTimeOffset AsOf)
{
    /// <summary>Pass it as "from" for older records; null at the end.</summary>
    public string? Next { get; init; }
}

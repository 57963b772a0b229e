namespace Cairn.Admin.Live;

/// <summary>What a node found in its audit files.</summary>
/// <param name="Hits">From new to old; the last one has no record. Empty if the node could not search.</param>
/// <param name="HasFile">Whether the node writes an audit file.</param>
internal sealed record AuditAnswer(IReadOnlyList<AuditHit> Hits, bool HasFile = true);

using Cairn.Client.Admin;

namespace Cairn.Admin.Live;

/// <summary>A place at which a search of a node's audit files paused, with the matching record that lies before it.</summary>
/// <param name="Position">A search from here finds the record again.</param>
/// <param name="Time">Of the record, or how far back the search has come.</param>
/// <param name="Lost">Lost records that the search passed on its way here.</param>
/// <param name="Request">Null at the end of the search.</param>
internal sealed record AuditHit(AuditPosition Position, DateTimeOffset Time, long Lost, RequestReport? Request = null)
{
    /// <summary>Returns the search that a merge continues with. Each search ends with the place at which it paused.</summary>
    public static Queue<AuditHit>? FindNewest(IEnumerable<Queue<AuditHit>> searches) =>
        searches.MaxBy(hits => (hits.Peek().Time, hits.Count > 1));
}

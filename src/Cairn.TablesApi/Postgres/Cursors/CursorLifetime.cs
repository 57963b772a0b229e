using Cairn.TablesApi.Postgres.Sessions;

namespace Cairn.TablesApi.Postgres.Cursors;

/// <summary>Decides which portals outlive a transaction.</summary>
internal static class CursorLifetime
{
    /// <summary>Closes all portals except the cursors WITH HOLD whose own transaction has committed.</summary>
    public static void EndTransaction(this NamedObjects<Portal> portals, bool isCommit)
    {
        foreach (Portal portal in portals.Values)
        {
            portal.IsKept |= isCommit && portal.Declaration is { IsHeld: true };
        }

        portals.RemoveAll(portal => !portal.IsKept);
    }
}

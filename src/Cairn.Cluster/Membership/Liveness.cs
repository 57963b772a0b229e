namespace Cairn.Cluster.Membership;

/// <summary>
/// What the members believe about another member. Of two beliefs about the same incarnation, the one with the higher
/// value wins.
/// </summary>
internal enum Liveness : byte
{
    Alive = 0,
    Suspect = 1,
    Failed = 2,
}

using Cairn.Cluster.Transport;

namespace Cairn.Federation;

/// <summary>What a site says of itself.</summary>
/// <remarks>Compare members by their IDs. Two readings of one entry are not equal, because each has its own list of addresses.</remarks>
/// <param name="Id">Drawn when its store became a site.</param>
/// <param name="Name">What people call it.</param>
/// <param name="Addresses">Where other sites reach it.</param>
/// <param name="Region">Empty: none.</param>
/// <param name="Priority">The lowest number wins.</param>
/// <param name="Joined">When it first said so, by its own clock.</param>
public sealed record SiteMember(
    ulong Id, string Name, IReadOnlyList<NodeAddress> Addresses, string Region, int Priority, DateTimeOffset Joined)
{
    /// <summary>The wire version that all of its nodes support. Releases before version 23 do not report it.</summary>
    public byte? Wire { get; init; }

    /// <summary>A store that was made anew under the same name and address has taken the other one's place.</summary>
    internal bool Replaces(SiteMember other) =>
        Name == other.Name && Addresses.Intersect(other.Addresses).Any() && (Joined, Id).CompareTo((other.Joined, other.Id)) > 0;
}

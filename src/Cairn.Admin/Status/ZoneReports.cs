using Cairn.Client.Admin;
using Cairn.Objects.Layout;

namespace Cairn.Admin.Status;

/// <summary>Describes the zones of a store for the admin API.</summary>
internal static class ZoneReports
{
    /// <param name="zones">The effect of the loss of each zone.</param>
    /// <param name="limiting">The names of the zones that limit the capacity.</param>
    public static ZoneReport[] Describe(IEnumerable<MarginOfZone> zones, IReadOnlyList<string> limiting) =>
    [
        .. zones.Select(zone =>
            new ZoneReport(zone.Zone, zone.ReadsSurvive, zone.WritesSurvive, limiting.Contains(zone.Zone))),
    ];
}

namespace Cairn.Objects.Layout;

/// <summary>What the loss of one zone does to objects of the class STANDARD.</summary>
/// <param name="Zone">The name of the zone. The drives without a zone count as one zone with an empty name.</param>
/// <param name="ReadsSurvive">Every object can be read without the zone.</param>
/// <param name="WritesSurvive">Every object can be written without the zone.</param>
public sealed record MarginOfZone(string Zone, bool ReadsSurvive, bool WritesSurvive)
{
    /// <summary>Returns the zones of a layout in the order of their names, or nothing if no drive has a zone.</summary>
    internal static string[] FindZones(StoreLayout layout)
    {
        string[] zones =
        [
            .. layout.Drives.Where(drive => drive.Duty != LayoutDuty.Left).Select(drive => drive.Zone)
                .Distinct().Order(StringComparer.Ordinal),
        ];
        return zones is [""] ? [] : zones;
    }
}

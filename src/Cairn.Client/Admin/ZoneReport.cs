namespace Cairn.Client.Admin;

/// <summary>What one zone means for the safety and the capacity of a store.</summary>
/// <param name="Name">The name of the zone. The nodes without a zone count as one zone with an empty name.</param>
/// <param name="ReadsSurvive">Every object of the class STANDARD can be read if the zone is lost.</param>
/// <param name="WritesSurvive">Every object of the class STANDARD can be written if the zone is lost.</param>
/// <param name="LimitsCapacity">The zone fills up before another one, whose remaining space cannot be used.</param>
public sealed record ZoneReport(string Name, bool ReadsSurvive, bool WritesSurvive, bool LimitsCapacity);

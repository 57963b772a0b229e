namespace Cairn.SimulationTests;

/// <summary>Patterns for the violations that catch several mutations.</summary>
internal static class Findings
{
    /// <summary>No order of the operations explains the responses. A search that gives up does not match.</summary>
    public const string NotLinearizable = @"is not linearizable \(Violated\)";

    /// <summary>An object has lost too many of its shards.</summary>
    public const string LostData = "is unavailable although parity covers|cannot be read in quiescence";

    /// <summary>An acknowledged write is missing or unreadable.</summary>
    public const string LostWrite = NotLinearizable + "|" + LostData;
}

using System.Globalization;

namespace Cairn.SystemTests.Chaos;

/// <summary>The settings of a chaos run, which come from the environment.</summary>
/// <param name="Seed">Picks the faults and their victims, but not their timing.</param>
/// <param name="MinLength">The run takes longer if it needs more time to inflict each fault once.</param>
/// <param name="Faults">The kinds of fault to inflict.</param>
/// <param name="MaxPauseMs">The longest pause between two operations of a client.</param>
internal sealed record ChaosOptions(int Seed, TimeSpan MinLength, IReadOnlyList<ChaosFault> Faults, int MaxPauseMs)
{
    public static ChaosOptions Read()
    {
        string? faults = Environment.GetEnvironmentVariable("CAIRN_CHAOS_FAULTS");
        return new ChaosOptions(
            ReadNumber("CAIRN_CHAOS_SEED") ?? Random.Shared.Next(),
            TimeSpan.FromMinutes(ReadNumber("CAIRN_CHAOS_MINUTES") ?? 0),
            string.IsNullOrEmpty(faults) ? ChaosFault.All : ChaosFault.Select(faults),
            ReadNumber("CAIRN_CHAOS_PAUSE_MS") ?? 40);
    }

    private static int? ReadNumber(string variable)
    {
        string? text = Environment.GetEnvironmentVariable(variable);
        return string.IsNullOrEmpty(text) ? null : int.Parse(text, CultureInfo.InvariantCulture);
    }
}

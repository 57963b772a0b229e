using System.Globalization;
using System.Security.Cryptography;

namespace Cairn.TestSupport.Simulation;

/// <summary>Chooses the first seed of a long run, so that each run explores new histories.</summary>
internal static class FreshSeeds
{
    public const string Variable = "CAIRN_SIM_SEED";

    private static readonly Lazy<ulong> Chosen = new(Choose);

    /// <summary>The value of the variable, or a random seed. It is printed when a process first uses it.</summary>
    /// <exception cref="FormatException">The variable is not a seed.</exception>
    public static ulong First => Chosen.Value;

    private static ulong Choose()
    {
        ulong seed = (ulong)RandomNumberGenerator.GetInt32(int.MaxValue);
        if (Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } text
            && !ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out seed))
        {
            throw new FormatException($"{Variable} must be an unsigned 64-bit integer, but it is '{text}'.");
        }

        Console.WriteLine($"To repeat this run, set {Variable}={seed}");
        return seed;
    }
}

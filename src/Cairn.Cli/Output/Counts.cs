using System.Globalization;

namespace Cairn.Cli.Output;

internal static class Counts
{
    /// <summary>Returns a number with its unit, such as "1 drive" or "2 drives".</summary>
    public static string Of(long number, string unit) =>
        string.Create(CultureInfo.InvariantCulture, $"{number} {unit}{(number == 1 ? "" : "s")}");
}

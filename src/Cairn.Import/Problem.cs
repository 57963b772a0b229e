using Cairn.Tables;

namespace Cairn.Import;

/// <summary>Refusals that name their place.</summary>
internal static class Problem
{
    private const int ShownLength = 60;

    public static TableException At(long line, string cause) => TableException.Invalid($"Line {line}: {cause}");

    public static string Show(string value) => $"'{(value.Length > ShownLength ? value[..ShownLength] + "..." : value)}'";
}

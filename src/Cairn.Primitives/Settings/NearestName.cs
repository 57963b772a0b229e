namespace Cairn.Primitives.Settings;

/// <summary>Finds the name that somebody probably meant.</summary>
public static class NearestName
{
    // One slip in four characters: a further name is more likely another word than a mistake.
    private const int CharactersForEachSlip = 4;

    /// <returns>The known name that is closest to what was typed; null when none is close.</returns>
    public static string? Find(string typed, IEnumerable<string> names)
    {
        int limit = Math.Max(1, typed.Length / CharactersForEachSlip);
        (string? Name, int Slips) best = (null, limit + 1);
        foreach (string name in names)
        {
            // A name that was cut short counts as one slip.
            int slips = IsBeginning(typed, name) ? 1 : CountSlips(typed, name);
            if (slips < best.Slips)
            {
                best = (name, slips);
            }
        }

        return best.Name;
    }

    private static bool IsBeginning(string typed, string name) =>
        typed.Trim('-').Length > 2 && name.StartsWith(typed, StringComparison.OrdinalIgnoreCase);

    // Levenshtein's distance, where two neighbours in the wrong order count once.
    private static int CountSlips(string typed, string name)
    {
        int[,] slips = new int[typed.Length + 1, name.Length + 1];
        for (int i = 0; i <= typed.Length; i++)
        {
            for (int j = 0; j <= name.Length; j++)
            {
                if (i == 0 || j == 0)
                {
                    slips[i, j] = i + j;
                    continue;
                }

                int replaced = slips[i - 1, j - 1] + (IsSame(typed[i - 1], name[j - 1]) ? 0 : 1);
                slips[i, j] = Math.Min(replaced, Math.Min(slips[i - 1, j], slips[i, j - 1]) + 1);
                if (i > 1 && j > 1 && IsSame(typed[i - 1], name[j - 2]) && IsSame(typed[i - 2], name[j - 1]))
                {
                    slips[i, j] = Math.Min(slips[i, j], slips[i - 2, j - 2] + 1);
                }
            }
        }

        return slips[typed.Length, name.Length];
    }

    private static bool IsSame(char one, char other) => char.ToLowerInvariant(one) == char.ToLowerInvariant(other);
}

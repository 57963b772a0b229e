using System.Buffers;
using System.Globalization;
using System.Text;

namespace Cairn.Tables.Schemas;

/// <summary>Makes column names from the keys of payloads.</summary>
public static class ColumnName
{
    private const int MaxLength = 128;

    // Most keys have only these, and every request cleans its keys.
    private static readonly SearchValues<char> CleanCharacters = SearchValues.Create("_0123456789abcdefghijklmnopqrstuvwxyz");

    /// <summary>Lower case; whatever is not a letter or a digit becomes an underscore.</summary>
    public static string Clean(string key)
    {
        if (key.Length is > 0 and <= MaxLength && !key.AsSpan().ContainsAnyExcept(CleanCharacters))
        {
            return key;
        }

        StringBuilder name = new();
        foreach (Rune rune in key.EnumerateRunes().Take(MaxLength))
        {
            bool isKept = Rune.IsLetterOrDigit(rune)
                || Rune.GetUnicodeCategory(rune) is UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark;
            name.Append(isKept ? Rune.ToLowerInvariant(rune).ToString() : "_");
        }

        return name.Length == 0 ? "_" : name.ToString();
    }

    /// <summary>Takes a cleaned name, with a number behind it if it is reserved or taken.</summary>
    public static string Claim(string name, ISet<string> taken)
    {
        string free = name;
        for (int number = 2; FixedColumns.IsReserved(free) || !taken.Add(free); number++)
        {
            free = string.Create(CultureInfo.InvariantCulture, $"{name}_{number}");
        }

        return free;
    }
}

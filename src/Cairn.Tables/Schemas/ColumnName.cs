using System.Buffers;
using System.Globalization;
using System.Text;

namespace Cairn.Tables.Schemas;

/// <summary>Compares and checks the names of columns, and derives them from the keys of payloads.</summary>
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

    /// <summary>No two columns of a table have the same folded name. The log uses these names as its keys.</summary>
    public static string Fold(string name) => name.ToLowerInvariant();

    /// <summary>Whether two names differ at most in their case and in the separators of their words. The keys +1 and -1 do not.</summary>
    internal static bool AreAlike(string left, string right)
    {
        static string Loosen(string name) => Fold(name).Replace(' ', '_').Replace('-', '_').Replace('.', '_');
        return left.Length == right.Length && Loosen(left) == Loosen(right);
    }

    /// <summary>Returns a name that SQL has declared, unless the engine could not tell it from its own names.</summary>
    internal static string Check(string name)
    {
        if (name.Length == 0 || name.EnumerateRunes().Count() > MaxLength || name.Contains('\0'))
        {
            throw TableException.Invalid(
                SqlCondition.InvalidName, $"A column name must have 1 to {MaxLength} characters other than NUL.");
        }

        if (Fold(name) is "__duckdb_field_id" || name.StartsWith("cairn.", StringComparison.OrdinalIgnoreCase))
        {
            throw Reserved(name);
        }

        return name;
    }

    internal static TableException Reserved(string name) =>
        TableException.Invalid(SqlCondition.ReservedName, $"The column name {name} is reserved. Choose another name.");

    internal static TableException Repeated(string name) => TableException.Invalid(
        SqlCondition.DuplicateColumn,
        $"The column {name} is specified more than once. Names must differ in more than their case.");

    /// <summary>Takes a lowercase name, with a number behind it if it is reserved or taken.</summary>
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

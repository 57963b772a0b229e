using System.Text;

namespace Cairn.Tables.Schemas;

/// <summary>The keys of payloads to which a table has given a column with another name, such as T and t_2.</summary>
/// <remarks>Invariant: no two keys have the same column, and only a restore changes the column of a key.</remarks>
internal sealed class Spellings
{
    private Spellings(string json, Dictionary<string, string> names) => (Json, Names) = (json, names);

    public static Spellings None { get; } = new("{}", []);

    public string Json { get; }

    /// <summary>The folded names of the columns by their keys.</summary>
    public IReadOnlyDictionary<string, string> Names { get; }

    /// <summary>The keys by the folded names of their columns.</summary>
    public IReadOnlyDictionary<string, string> Owners =>
        field ??= Names.DistinctBy(pair => pair.Value).ToDictionary(pair => pair.Value, pair => pair.Key);

    public static Spellings Decode(string? json, string what) =>
        json is null ? None : new(json, JsonText.Decode<Dictionary<string, string>>(Encoding.UTF8.GetBytes(json), what));

    /// <summary>Forgets the keys that created these columns. A key with a numbered column would fall back to that of another.</summary>
    public Spellings WithoutCreators(IReadOnlySet<string> columns)
    {
        Dictionary<string, string> kept =
            new(Names.Where(pair => !columns.Contains(pair.Value) || ColumnName.Clean(pair.Key) != pair.Value));
        return kept.Count == Names.Count ? this : new(JsonText.EncodeText(kept), kept);
    }

    /// <summary>Returns the same object if it has all of these keys.</summary>
    public Spellings With(IEnumerable<KeyValuePair<string, string>> added)
    {
        Dictionary<string, string> all = new(Names.UnionBy(added, pair => pair.Key));
        return all.Count == Names.Count ? this : new(JsonText.EncodeText(all), all);
    }
}

using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Cairn.Tables.Catalog;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Rows;

/// <summary>Finds the columns that the keys of payloads mean, for the row API, sources and imports.</summary>
/// <remarks>
/// Purpose: several keys can have the same cleaned name. They share its column, as City and city should, until a row shows that they
/// are different fields. Each of them then keeps a column of its own, which the table records in its <see cref="Spellings"/>.
/// Invariant: the additions are committed before any row that relies on them is stored.
/// </remarks>
public sealed class KeyNames
{
    private const int MaxKeyLength = 160;
    private const int ShownKeyLength = 60;

    // Half of them are left for keys that meet in a row.
    private const int MaxSpellings = 2 * TableLimits.Columns;

    private readonly TableOutline _table;
    private Dictionary<string, string>? _cleaned;
    private OrderedDictionary<string, (string Name, string? Note)>? _added;
    private Dictionary<string, string>? _addedOwners;

    /// <summary>Names the columns of a table that does not exist yet.</summary>
    public KeyNames()
        : this(TableOutline.OfNewTable(new(), [FixedColumns.Id, FixedColumns.Timestamp]))
    {
    }

    internal KeyNames(TableOutline table) => _table = table;

    /// <summary>The number of spellings that the table does not have yet.</summary>
    internal int Additions => _added?.Count ?? 0;

    /// <summary>Has a sentence for each key that has just been given a numbered column.</summary>
    internal IEnumerable<string> Notes => _added?.Values.Select(added => added.Note).OfType<string>() ?? [];

    /// <summary>Returns the folded name of a different column for each key of one row.</summary>
    /// <param name="keys">The keys in the order of the row.</param>
    /// <param name="occupied">Names that the caller uses for something else.</param>
    /// <exception cref="TableException">Invalid: the table cannot record further spellings.</exception>
    public string[] Resolve(IReadOnlyList<string> keys, params string[] occupied)
    {
        string[] names = new string[keys.Count];
        HashSet<string> taken = new(occupied);
        bool meet = false;
        for (int index = 0; index < names.Length; index++)
        {
            names[index] = Find(keys[index]);
            meet |= !taken.Add(names[index]);
        }

        HashSet<string>? given = meet ? new(occupied) : null;
        int[]? ranked = meet ? [.. Enumerable.Range(0, names.Length).OrderBy(index => Rank(keys[index], names[index]))] : null;
        for (int place = 0; place < names.Length; place++)
        {
            int index = ranked?[place] ?? place;
            (string key, string name) = (keys[index], names[index]);
            string? owner = key == name ? null : FindOwner(name);
            if ((owner is not null && !MayShare(key, owner, name)) || given?.Add(name) == false)
            {
                names[index] = Separate(key, name, taken, isRepeated: keys.Take(index).Contains(key));
            }
            else if (owner is null && key != name && _table.Shape.Find(name) is null && CountAll() < TableLimits.Columns)
            {
                Add(key, name, note: null);
            }
        }

        return names;
    }

    /// <summary>Returns the cleaned form of a column's folded name, unless that would mean another column.</summary>
    public string Simplify(string name) =>
        ColumnName.Clean(name) is var clean && _table.Shape.Lookup.Resolve(clean) == name ? clean : name;

    /// <summary>Resolves keys that are the names of columns already, whatever keys those columns belong to.</summary>
    internal string[] ResolveColumns(IReadOnlyList<string> columns)
    {
        HashSet<string> taken = [];
        return [.. columns.Select(column => ColumnName.Claim(_table.Shape.Lookup.Resolve(column), taken))];
    }

    /// <summary>Forgets the latest additions, because their row was refused.</summary>
    internal void KeepOnly(int additions)
    {
        while (Additions > additions)
        {
            _addedOwners!.Remove(_added!.GetAt(Additions - 1).Value.Name);
            _added.RemoveAt(Additions - 1);
        }
    }

    /// <summary>Returns the spellings of a later state of the table together with the additions.</summary>
    /// <param name="later">Those spellings.</param>
    /// <param name="isUsed">Says whether a column has been given a value.</param>
    /// <returns>Null if the keys might have other columns in that state.</returns>
    internal Spellings? MergeInto(Spellings later, Func<string, bool> isUsed)
    {
        Spellings earlier = _table.Spellings;
        bool agrees = later.Json == earlier.Json || (!earlier.Names.Except(later.Names).Any()
            && later.Names.Except(earlier.Names).All(pair => FindRecorded(pair.Key) is { } name
                ? name == pair.Value
                : FindOwner(pair.Value) is null && !isUsed(pair.Value) && !isUsed(FindByName(pair.Key))));
        return !agrees ? null
            : _added is null ? later
            : later.With(_added.Select(pair => KeyValuePair.Create(pair.Key, pair.Value.Name)));
    }

    private static bool MayShare(string key, string owner, string name) =>
        Shorten(key) == owner || ColumnName.AreAlike(key, owner) || ColumnName.Fold(key) == name;

    /// <summary>A key can be as long as its row.</summary>
    private static string Shorten(string key) => key.Length <= MaxKeyLength
        ? key
        : $"{ColumnName.Clean(key)}#{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)), 0, 16)}";

    private static string Number(string name, int number) => string.Create(CultureInfo.InvariantCulture, $"{name}_{number}");

    private int CountAll() => _table.Spellings.Names.Count + Additions;

    private string Find(string key) =>
        CountAll() > 0 && FindRecorded(Shorten(key)) is { } name && !IsDeclared(key) ? name : FindByName(key);

    private string? FindRecorded(string key) =>
        _table.Spellings.Names.GetValueOrDefault(key) ?? (_added is not null && _added.TryGetValue(key, out var added) ? added.Name : null);

    private string? FindOwner(string name) => _table.Spellings.Owners.GetValueOrDefault(name) ?? _addedOwners?.GetValueOrDefault(name);

    /// <summary>Whether SQL has given a column this very name, which no key could have produced.</summary>
    private bool IsDeclared(string key) =>
        _table.Shape.Find(ColumnName.Fold(key))?.Name == key && key != ColumnName.Clean(key);

    private string FindByName(string key)
    {
        if (_cleaned?.GetValueOrDefault(key) is { } known)
        {
            return known;
        }

        string name = _table.Shape.Lookup.Resolve(key);
        name = FixedColumns.IsReserved(name) && !_table.IsExact ? Number(name, 2) : name;
        return name == key ? key : (_cleaned ??= [])[key] = name;
    }

    /// <summary>Of the keys that mean one column, the first with the lowest rank keeps it.</summary>
    private int Rank(string key, string name)
    {
        string second = Number(name, 2);

        // Earlier releases numbered the keys in the order of each row, and the table's history follows that order.
        bool isNumbered = _table.Shape.Find(second) is not null && FindOwner(second) is null;
        return FindOwner(name) == Shorten(key) ? 0
            : isNumbered || key == _table.Shape.Find(name)?.Name ? 1
            : key == ColumnName.Clean(key) ? 2
            : 3;
    }

    private string Separate(string key, string name, HashSet<string> taken, bool isRepeated)
    {
        string own = Number(name, 2);
        for (int number = 3; FindOwner(own) is not null || !taken.Add(own); number++)
        {
            own = Number(name, number);
        }

        if (!isRepeated)
        {
            string shown = string.Concat(key.EnumerateRunes().Take(ShownKeyLength));
            Add(key, own, $"The key '{shown}' is stored in the column {own} from now on, because another key has the column {name}.");
        }

        return own;
    }

    private void Add(string key, string name, string? note)
    {
        key = Shorten(key);
        if (_table.IsExact || FindRecorded(key) is not null)
        {
            return;
        }

        if (CountAll() >= MaxSpellings)
        {
            throw TableException.Invalid($"The table has {MaxSpellings} keys that differ from the names of their columns, and cannot "
                + "tell further ones apart. Use only lowercase letters, digits and underscores in keys.");
        }

        (_added ??= [])[key] = (name, note);
        (_addedOwners ??= [])[name] = key;
    }
}

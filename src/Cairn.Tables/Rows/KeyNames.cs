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

    // The new columns whose own names have been keys.
    private HashSet<string>? _spelled;

    /// <summary>Names the columns of a table that does not exist yet.</summary>
    public KeyNames()
        : this(TableOutline.OfNewTable(new(), [FixedColumns.Id, FixedColumns.Timestamp]))
    {
    }

    internal KeyNames(TableOutline table) => _table = table;

    /// <summary>The number of spellings that the table does not have yet.</summary>
    internal int Additions => _added?.Count ?? 0;

    /// <summary>The rows may have been read from the table, as those of an import or an update may.</summary>
    internal bool MayBeExport { get; init; }

    /// <summary>Has a sentence for each key that has just been given a numbered column.</summary>
    internal IEnumerable<string> Notes => _added?.Values.Select(added => added.Note).OfType<string>() ?? [];

    /// <summary>Returns the folded name of a different column for each key of one row.</summary>
    /// <param name="keys">The keys in the order of the row.</param>
    /// <param name="occupied">Names that the caller uses for something else.</param>
    /// <exception cref="TableException">Invalid: the table cannot record further spellings.</exception>
    public string[] Resolve(IReadOnlyList<string> keys, params string[] occupied)
    {
        if (AreColumns(keys))
        {
            return ResolveColumns(keys);
        }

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
            else if (owner is null && _table.Shape.Find(name) is null)
            {
                NoteCreator(key, name);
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

    /// <summary>Recognizes a row that was read from the table: it has both t and t_2, although the key t has the column t_2.</summary>
    internal bool AreColumns(IReadOnlyList<string> keys) => MayBeExport && _table.Spellings.Names.Count > 0
        && keys.Any(key => _table.Spellings.Names.TryGetValue(key, out string? own) && own != key
            && key == ColumnName.Clean(key) && !FixedColumns.IsReserved(key) && keys.Contains(own) && FindRecorded(own) is null)
        && keys.All(key => key == ColumnName.Clean(key) || _table.Shape.Find(ColumnName.Fold(key))?.Name == key);

    /// <summary>Forgets the latest additions, because their row was refused.</summary>
    internal void KeepOnly(int additions)
    {
        while (Additions > additions)
        {
            _addedOwners!.Remove(_added!.GetAt(Additions - 1).Value.Name);
            _added.RemoveAt(Additions - 1);
        }
    }

    /// <summary>Forgets the creators of columns that will not be added, because they have no value or the table is full.</summary>
    internal void KeepCreators(Func<string, bool> isAdded)
    {
        foreach ((string key, string name) in ListCreators().Where(creator => !isAdded(creator.Name)))
        {
            _added!.Remove(key);
            _addedOwners!.Remove(name);
        }
    }

    /// <summary>Returns the new columns that a table's log has already without a key, so that they belong to their names.</summary>
    internal string[] ListTaken(TableOutline later, Func<string, bool> isInLog) =>
    [
        .. _added?.Where(added => added.Key != added.Value.Name && (added.Value.Note is null || later.HasAllSpellings))
            .Select(added => added.Value.Name)
            .Where(name => isInLog(name) && !later.Spellings.Owners.ContainsKey(name) && !later.Spellings.Names.ContainsKey(name)) ?? [],
    ];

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
        Shorten(key) == owner || owner == name || ColumnName.AreAlike(key, owner) || ColumnName.Fold(key) == name;

    /// <summary>A key can be as long as its row.</summary>
    private static string Shorten(string key) => key.Length <= MaxKeyLength
        ? key
        : $"{ColumnName.Clean(key)}#{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)), 0, 16)}";

    private static string Number(string name, int number) => string.Create(CultureInfo.InvariantCulture, $"{name}_{number}");

    private int CountAll() => _table.Spellings.Names.Count + Additions;

    private (string Key, string Name)[] ListCreators() =>
        [.. _added?.Where(added => added.Value.Note is null).Select(added => (added.Key, added.Value.Name)) ?? []];

    private void NoteCreator(string key, string name)
    {
        if (key == name)
        {
            (_spelled ??= []).Add(name);
        }
        else if (CountAll() < TableLimits.Columns)
        {
            Add(_spelled?.Contains(name) == true ? name : key, name, note: null);
        }
    }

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
        // Earlier releases numbered the keys in the order of each row, and the table's history follows that order.
        string second = ListNumbered(key, name).First();
        bool isNumbered = !_table.HasAllSpellings && _table.Shape.Find(second) is not null && FindOwner(second) is null;
        return FindOwner(name) == Shorten(key) ? 0
            : isNumbered || key == _table.Shape.Find(name)?.Name ? 1
            : key == ColumnName.Clean(key) ? 2
            : 3;
    }

    /// <summary>A reserved name has used its first number already.</summary>
    private IEnumerable<string> ListNumbered(string key, string name)
    {
        string stem = _table.Shape.Lookup.Resolve(key);
        bool isReserved = FixedColumns.IsReserved(stem) && name == Number(stem, 2);
        return Enumerable.InfiniteSequence(isReserved ? 3 : 2, 1).Select(number => Number(isReserved ? stem : name, number));
    }

    private string Separate(string key, string name, HashSet<string> taken, bool isRepeated)
    {
        // A numbered column without a key belongs to its own name, unless an earlier release or a repeated key has made it.
        bool adopts = isRepeated || !_table.HasAllSpellings;
        string own = ListNumbered(key, name).First(numbered => FindOwner(numbered) is null
            && (adopts || (_table.Shape.Find(numbered) is null && _spelled?.Contains(numbered) != true)) && taken.Add(numbered));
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
                + "distinguish further ones. Use only lowercase letters, digits and underscores in keys.");
        }

        (_added ??= [])[key] = (name, note);
        (_addedOwners ??= [])[name] = key;
    }
}

namespace Cairn.Tables.Schemas;

/// <summary>
/// Finds the column that a key of a payload means, in a table whose columns may have names such as "Order Date".
/// </summary>
internal sealed class ColumnLookup
{
    private readonly HashSet<string> _folded;

    // Only columns whose names change when they are cleaned have an entry.
    private readonly ILookup<string, string> _byCleanName;

    public ColumnLookup(IEnumerable<string> columnNames)
    {
        _folded = [.. columnNames.Select(ColumnName.Fold)];
        _byCleanName = _folded.Where(name => name != ColumnName.Clean(name)).ToLookup(ColumnName.Clean);
    }

    /// <summary>Returns the folded name of the column, or the cleaned key if it needs a new column.</summary>
    /// <remarks>
    /// An import cleans its headers, so a column also answers to its cleaned name unless that is ambiguous.
    /// </remarks>
    public string Resolve(string key)
    {
        if (_byCleanName.Count == 0)
        {
            return ColumnName.Clean(key);
        }

        if (_folded.TryGetValue(ColumnName.Fold(key), out string? same))
        {
            return same;
        }

        string clean = ColumnName.Clean(key);
        return !_folded.Contains(clean) && _byCleanName[clean].ToArray() is [var only] ? only : clean;
    }
}

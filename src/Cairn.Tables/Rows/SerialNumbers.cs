using System.Globalization;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Rows;

/// <summary>Continues the counters of SERIAL columns in memory. The owner must commit them.</summary>
internal sealed class SerialNumbers(IEnumerable<Column> columns)
{
    private readonly Dictionary<int, (long First, long Last)> _generated = [];

    private readonly Dictionary<int, long> _last = columns
        .Where(column => column.Rules.LastSerial is not null)
        .ToDictionary(column => column.Id, column => column.Rules.LastSerial!.Value);

    public IEnumerable<(int Id, long Last)> Counters => _last.Select(pair => (pair.Key, pair.Value));

    public bool HasAdvanced { get; private set; }

    /// <summary>Call this between two requests, since a later one may replace the rows of an earlier one.</summary>
    public void EndRequest() => _generated.Clear();

    /// <summary>Returns the value that a row supplies, or else the next number.</summary>
    public string Take(Column column, string? given)
    {
        string value = given ?? StoredValues.ConvertText($"{(Int128)_last[column.Id] + 1}", column)
            ?? throw TableException.Invalid("A SERIAL column has reached the limit of its type. Widen the column.");
        long number = long.Parse(value, CultureInfo.InvariantCulture);
        bool hasGenerated = _generated.TryGetValue(column.Id, out (long First, long Last) range);
        if (given is null)
        {
            _generated[column.Id] = (hasGenerated ? range.First : number, number);
        }
        else if (hasGenerated && number >= range.First && number <= range.Last)
        {
            throw TableException.Invalid($"The value {number} of {column.Name} lies among the numbers that were "
                + "generated for the preceding rows. Give this column a value in all rows or in none.");
        }

        HasAdvanced |= number > _last[column.Id];
        _last[column.Id] = Math.Max(number, _last[column.Id]);
        return value;
    }
}

using Cairn.Import.Grids;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Import.Samples;

/// <summary>Chooses the SQL type of one column of CSV objects. It is the type of an import, except that integers are BIGINT.</summary>
internal sealed class SampledColumn(string name, ObjectOptions options)
{
    private readonly ColumnSurvey _survey = new(0, name, null);
    private bool _hasOnlyIntegers = true;
    private bool _isPadded;
    private bool _hasQuotedSpaces;

    /// <summary>Null if the values do not show which decimal separator they use.</summary>
    public bool? ShowsDecimalComma => IsNumber ? _survey.Numbers.Shown : null;

    private bool IsNumber => Type is "FLOAT" or "DOUBLE" || Type.StartsWith("DECIMAL", StringComparison.Ordinal);

    private string Type => options.FindType(name) ?? _survey.Type switch
    {
        _ when options.IsAllText => "VARCHAR",
        "double" when _hasOnlyIntegers => "BIGINT",
        var type => SqlText.Type(type ?? "string"),
    };

    public void Add(long line, Cell cell)
    {
        string text = cell.Text.Trim();
        _isPadded |= cell.IsTrimmed && !options.IsAllText;
        _hasQuotedSpaces |= text.Length < cell.Text.Length;
        if (cell.Text != options.NullText)
        {
            _survey.Add(new GridRow(line, [cell]));
            _hasOnlyIntegers &= CellValues.IsNull(text) || !text.AsSpan().TrimStart("+-").ContainsAnyExceptInRange('0', '9');
        }
    }

    /// <param name="commaElsewhere">Whether the other columns have decimal commas, if they show it.</param>
    /// <param name="prefersPoint">The fields are separated by commas.</param>
    public CsvColumn Decide(bool? commaElsewhere, bool prefersPoint)
    {
        if (Type == "VARCHAR" && _isPadded && _hasQuotedSpaces)
        {
            throw TableException.Invalid($"The column {name} has spaces around values both inside and outside quotes.");
        }

        if (prefersPoint && _survey.Numbers.Doubt?.Text.Contains(',') == false)
        {
            commaElsewhere ??= false;
        }

        bool hasComma = IsNumber && _survey.Numbers.Decide(name, options.HasDecimalComma, commaElsewhere, "the decimal separator");
        return new CsvColumn(name, Type, hasComma, _isPadded);
    }
}

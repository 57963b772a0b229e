using System.Text;
using Cairn.Import.Grids;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Import.Samples;

/// <summary>Applies the rules of an import to samples of CSV objects, so that SQL finds the same separator, header and types.</summary>
public sealed class CsvDetection
{
    // Surveying a cell takes a few microseconds. After this many, only the first rows of each further object are surveyed.
    private const int SurveyedCells = 100_000;
    private const int FirstRows = 20;

    private readonly ObjectOptions _options;
    private readonly Dictionary<string, SampledColumn> _columns = new(StringComparer.OrdinalIgnoreCase);
    private readonly Dictionary<string, CsvDialect> _dialects = [];
    private long _cells;
    private bool _prefersPoint = true;

    private CsvDetection(ObjectOptions options) => _options = options;

    /// <inheritdoc cref="CsvDetector"/>
    public static async Task<CsvLayout> DetectAsync(IAsyncEnumerable<CsvSample> samples, ObjectOptions options)
    {
        CsvDetection detection = new(options);
        List<CsvDialect?> dialects = [];
        string subject = "";
        await foreach (CsvSample sample in samples)
        {
            dialects.Add(Explain(sample.Address, () => detection.Add(sample)));
            subject = dialects.Count == 1 ? sample.Address : "The objects";
        }

        options.RequireColumns(detection._columns.Keys);
        return new CsvLayout(dialects, Explain(subject, detection.Decide), CellValues.NullWords);
    }

    private static T Explain<T>(string subject, Func<T> step)
    {
        try
        {
            return step();
        }
        catch (TableException failure) when (failure.Error == TableError.Invalid)
        {
            throw TableException.Invalid($"{subject} cannot be queried as CSV. Use the options of read_csv (header, skip, delim, "
                + $"decimal_separator, keep_totals, all_varchar), or load the file with cairn sql import. {failure.Message}");
        }
    }

    private Dictionary<string, CsvColumn> Decide()
    {
        bool[] shown = [.. _columns.Values.Select(column => column.ShowsDecimalComma).OfType<bool>().Distinct()];
        return _columns.Values.Select(column => column.Decide(shown is [var agreed] ? agreed : null, _prefersPoint))
            .ToDictionary(column => column.Name, StringComparer.OrdinalIgnoreCase);
    }

    private CsvDialect? Add(CsvSample sample)
    {
        CsvHead head = new(sample, _options, _cells < SurveyedCells ? int.MaxValue : FirstRows);
        if (head.Grid.Rows.FirstOrDefault(row => row.Filled > 0) is not { } first)
        {
            return head.IsComplete ? null : throw TableException.Invalid("It begins with too many empty rows.");
        }

        ImportOptions import = new()
        {
            HeaderLine = _options.HasHeader switch { true => 1, false => 0, null => null },
            LastLine = head.IsComplete && !_options.KeepsTotals ? null : int.MaxValue,
        };
        GridLayout layout = new(head.Grid, import, []);
        string?[] names = NameFields(layout);
        foreach (GridRow row in layout.ReadRows())
        {
            foreach ((int index, _) in layout.Columns)
            {
                _columns[names[index]!].Add(row.Line, row[index]);
                _cells++;
            }
        }

        char[] blanks = [head.Separator, '"', ' ', '\r', '\n'];
        string lastLine = Encoding.UTF8.GetString(sample.Tail).TrimEnd(blanks).Split('\r', '\n')[^1].TrimStart(blanks);
        if (!head.IsComplete && !_options.KeepsTotals && layout.Columns.Count > 1 && GridLayout.IsTotal(lastLine))
        {
            throw TableException.Invalid("Its last row looks like a total.");
        }

        _prefersPoint &= head.Grid.PrefersPoint;
        string[]? header = _options.HasHeader == false ? null : [.. layout.Header.Cells.Select(cell => cell.Text.Trim())];
        int skipped = head.CountRecordsBefore(header is null ? first.Line : layout.Header.Line);
        CsvDialect dialect = new(head.Separator, head.NewLine ?? "\n", skipped, header, names);
        string key = JsonText.EncodeText(dialect);
        _dialects.TryAdd(key, dialect);
        return _dialects.Count <= TableLimits.ObjectSchemas
            ? _dialects[key]
            : throw TableException.Invalid($"The objects have more than {TableLimits.ObjectSchemas} different headers.");
    }

    private string?[] NameFields(GridLayout layout)
    {
        if (_options.DeclaresColumns && _options.Types.Count != layout.Columns.Count)
        {
            throw TableException.Invalid($"It has {layout.Columns.Count} columns, but the option columns lists {_options.Types.Count}.");
        }

        string?[] names = new string?[layout.Header.Cells.Count];
        HashSet<string> taken = new(StringComparer.OrdinalIgnoreCase);
        foreach ((int index, string title) in layout.Columns)
        {
            string name = _options.DeclaresColumns ? _options.Types[taken.Count].Name : title;
            for (int number = 2; !taken.Add(name); number++)
            {
                name = $"{title}_{number}";
            }

            names[index] = name;
            _columns.TryAdd(name, new SampledColumn(name, _options));
            if (Math.Max(_columns.Count, names.Length) > TableLimits.Columns)
            {
                throw TableException.Invalid($"There are more than {TableLimits.Columns} columns.");
            }
        }

        return names;
    }
}

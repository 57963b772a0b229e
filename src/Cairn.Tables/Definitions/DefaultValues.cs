using System.Runtime.InteropServices;
using System.Text.Json;
using Cairn.Tables.Core;
using Cairn.Tables.Engine;
using Cairn.Tables.Parsing;
using Cairn.Tables.Queries;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Definitions;

/// <summary>Turns the DEFAULT expressions of one statement into their stored form.</summary>
/// <remarks>
/// Purpose: the row API applies defaults without a worker, and a default must mean the same to every writer. So it is
/// either a constant, which is computed once in the dialect of its author, or one of a few functions.
/// </remarks>
internal sealed class DefaultValues(TableCore core, QueryRequest request)
{
    /// <summary>Every commit writes all defaults of its table again.</summary>
    private const int MaxLength = 1_000;

    private static readonly string[] Keywords =
        ["null", "true", "false", "array", "cast", "as", "precision", "varying", "with", "without", "zone"];

    private readonly Dictionary<(Column, ColumnDefault), ColumnDefault?> _evaluated = [];

    /// <summary>Checks and computes the defaults that have only their text.</summary>
    public async Task EvaluateAsync(IEnumerable<Column> columns, CancellationToken cancellationToken)
    {
        foreach (Column column in columns.Where(IsPending))
        {
            _evaluated[(column, column.Rules.Default!)] = await EvaluateAsync(column, cancellationToken);
        }

        if (_evaluated.Values.Any(stored => stored is not null))
        {
            await core.Parts.RequireFullExactTablesAsync("the default of a column", cancellationToken);
        }
    }

    /// <summary>Gives a column its evaluated default.</summary>
    public Column Complete(Column column)
    {
        if (!IsPending(column))
        {
            return column;
        }

        if (!_evaluated.TryGetValue((column, column.Rules.Default!), out ColumnDefault? stored))
        {
            throw new TableException(
                TableError.Conflict, $"Another request has changed the column {column.Name}. Try again.");
        }

        return column with { Rules = column.Rules with { Default = stored } };
    }

    private static bool IsPending(Column column) => column.Rules.Default is { Value: null, Function: null };

    private static string? FindFunction(ReadOnlySpan<string> words, Column column)
    {
        while (words is ["(", .., ")"])
        {
            words = words[1..^1];
        }

        bool isTime = column.Type is "timestamptz" or "timestamp" or "date";
        return string.Join(' ', words) switch
        {
            "now ( )" or "current_timestamp" or "transaction_timestamp ( )" when isTime => ColumnDefault.Now,
            "localtimestamp" when column.Type == "timestamp" => ColumnDefault.Now,
            "now ( ) at time zone 'utc'" or "timezone ( 'utc' , now ( ) )" when column.Type == "timestamp" =>
                ColumnDefault.UtcNow,
            "current_date" when isTime => ColumnDefault.Today,
            "gen_random_uuid ( )" when StoredValues.ConvertText($"{Guid.Empty}", column) is not null
                && column.Rules.Type is null => ColumnDefault.Uuid,
            _ => null,
        };
    }

    /// <summary>Any other name could be a function, a column or a subquery.</summary>
    private static bool IsPartOfConstant(string word) => word switch
    {
        [.., '\'' or '$'] => true,
        ['"' or '_' or '$' or '?', ..] => false,
        _ => !char.IsLetter(word[0]) || Keywords.Contains(word)
            || DeclaredType.Find(word, isFloatDouble: true) is not null,
    };

    private async Task<ColumnDefault?> EvaluateAsync(Column column, CancellationToken cancellationToken)
    {
        ColumnDefault written = column.Rules.Default!;
        if (column.Rules.LastSerial is not null)
        {
            throw TableException.NotSupported($"The column {column.Name} is generated, so its DEFAULT cannot be set.");
        }

        if (written.Text.Length > MaxLength)
        {
            throw TableException.LimitExceeded($"A DEFAULT can have at most {MaxLength} characters.");
        }

        string[] words = [.. new ParsedSql(written.Text).Tokens.Select(token => token.Word)];
        if (FindFunction(words, column) is { } function)
        {
            return written with { Function = function };
        }

        if (!words.All(IsPartOfConstant))
        {
            throw TableException.NotSupported(
                $"The DEFAULT of the column {column.Name} is not supported. Use a constant, now() or CURRENT_DATE for "
                + "a date or a timestamp, or gen_random_uuid().");
        }

        string value = await ComputeAsync(column, written.Text, cancellationToken) ?? throw TableException.NotSupported(
            $"The DEFAULT of the column {column.Name} is not supported. Use a finite {StoredValues.Describe(column)}.");
        return value == StoredValues.Null ? null : written with { Value = value };
    }

    private async Task<string?> ComputeAsync(Column column, string constant, CancellationToken cancellationToken)
    {
        string value = $"CAST(({constant}) AS {SqlText.CastTypeOf(column)})";
        value = column.Rules.Type switch
        {
            ColumnRules.Numeric => NumericSql.Cast(column, constant),
            ColumnRules.Json => $"CAST({value} AS VARCHAR)",
            _ => value,
        };
        QueryRequest query = request with { Sql = $"SELECT {value} AS cell", Parameters = [] };
        QueryJob job = await new QueryPlanner(core).PlanAsync(query, cancellationToken);
        using QueryOutput output = await core.Parts.Engine.QueryAsync(job, cancellationToken);
        using JsonDocument row = await JsonDocument.ParseAsync(output.Content, cancellationToken: cancellationToken);
        JsonElement cell = row.RootElement.GetProperty("cell");
        return StoredValues.Convert(JsonMarshal.GetRawUtf8Value(cell), column, isText: true);
    }
}

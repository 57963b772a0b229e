using System.Text.Json;
using Cairn.Sql.Text;
using Cairn.Tables;
using Cairn.Tables.Schemas;
using Cairn.TablesApi.Postgres.Wire;
using static System.Globalization.CultureInfo;

namespace Cairn.TablesApi.Postgres.Types;

/// <summary>A parameter as the engine receives it. The value never becomes part of the SQL text.</summary>
/// <param name="Sql">The expression that replaces $n and gives the value its type.</param>
/// <param name="Value">A string, an integer or null.</param>
internal sealed record Parameter(string Sql, JsonElement Value)
{
    public PostgresType? Type { get; private init; }

    /// <summary>Hides a NULL in a subquery. DuckDB would otherwise fold the expression around it and change its type.</summary>
    public Parameter HideNull() =>
        Value.ValueKind == JsonValueKind.Null && Type is { Element: null } ? this with { Sql = $"(SELECT {Sql})" } : this;

    /// <summary>Gives an untyped operand the type of the number that it holds, because DuckDB cannot infer a type from n + $1.</summary>
    public string CastIfNumber() => Value.ToString() switch
    {
        var text when int.TryParse(text, InvariantCulture, out _) => $"CAST({Sql} AS INTEGER)",
        var text when ExactNumber.Parse(text) is { } number && ExactNumber.FindType(number) is { } type => $"CAST({Sql} AS {type})",
        _ => Sql,
    };

    /// <param name="number">The n of $n.</param>
    /// <param name="type">Null if neither the client nor the engine knows the type. The value then behaves like a string literal.</param>
    /// <param name="value">The bytes that the client sent, or null for NULL.</param>
    /// <param name="isBinary">Whether the bytes have the binary format.</param>
    public static Parameter Read(int number, PostgresType? type, FieldReader? value, bool isBinary)
    {
        if (type is null)
        {
            // The engine has another syntax for bytea literals, so it would misread such a value.
            string? literal = isBinary ? null : value?.RestAsText();
            return value is not null && literal is null or ['\\', 'x', ..]
                ? throw new SqlStateException(SqlState.IndeterminateType, $"The type of ${number} is unknown. Add a cast, such as ::bytea.")
                : Create($"${number}", literal);
        }

        try
        {
            string? text = isBinary && value is not null ? BinaryValues.Decode(type, value) : value?.RestAsText();
            return FromText($"${number}", type, text) with { Type = type };
        }
        catch (TableException failure)
        {
            throw new SqlStateException(SqlStates.Of(failure), $"The parameter ${number} cannot be read. {failure.Message}");
        }
    }

    /// <summary>Reads a value in PostgreSQL's text format, and returns the text for <see cref="Convert"/>.</summary>
    /// <exception cref="TableException">The text is not a value of the type.</exception>
    public static string Normalize(PostgresType type, string text) => type.Name == "oid"
        ? PostgresInput.ReadInteger(text, 0, uint.MaxValue, type.Name)
        : PostgresInput.Read(type.EngineName, text);

    /// <inheritdoc cref="PostgresInput.Convert"/>
    public static string Convert(string engineType, string sql) => PostgresInput.Convert(engineType, sql);

    private static Parameter Create(string sql, object? value) => new(sql, JsonElement.Parse(JsonText.Encode(value)));

    private static Parameter FromText(string name, PostgresType type, string? text)
    {
        string? value = text is null ? null : Normalize(type, text);
        return type.Name switch
        {
            "int2" or "int4" or "int8" or "oid" when value is not null =>
                Create(Convert(type.EngineName, name), long.Parse(value, InvariantCulture)),
            "jsonb" or "_jsonb" => Create(Convert(type.SqlName, name), value),
            "numeric" => Create(Convert(ChooseDecimal([value]), name), value),
            "_numeric" => Create(Convert($"{ChooseDecimal(text is null ? [] : ArrayText.Parse(text))}[]", name), value),
            _ => Create(Convert(type.EngineName, name), value),
        };
    }

    /// <summary>Returns the narrowest type that holds all the numbers.</summary>
    private static string ChooseDecimal(IEnumerable<string?> texts) =>
        ExactNumber.FindType([.. texts.OfType<string>().Select(text => ExactNumber.Parse(text)!.Value)])
        ?? throw PostgresInput.TooManyDigits();
}

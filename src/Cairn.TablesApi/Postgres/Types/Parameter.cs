using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Cairn.Tables;
using Cairn.Tables.Schemas;
using Cairn.TablesApi.Postgres.Wire;
using static System.Globalization.CultureInfo;

namespace Cairn.TablesApi.Postgres.Types;

/// <summary>A parameter as the engine receives it. The value never becomes part of the SQL text.</summary>
/// <param name="Sql">The expression that replaces $n and gives the value its type.</param>
/// <param name="Value">A string, an integer or null.</param>
internal sealed partial record Parameter(string Sql, JsonElement Value)
{
    public PostgresType? Type { get; private init; }

    /// <summary>Hides a NULL in a subquery. DuckDB would otherwise fold the expression around it and change its type.</summary>
    public Parameter HideNull() =>
        Value.ValueKind == JsonValueKind.Null && Type is { Element: null } ? this with { Sql = $"(SELECT {Sql})" } : this;

    /// <summary>Gives an untyped operand the type of the number that it holds, because DuckDB cannot infer a type from n + $1.</summary>
    public string CastIfNumber() => Value.ToString() switch
    {
        var text when int.TryParse(text, InvariantCulture, out _) => $"CAST({Sql} AS INTEGER)",
        var text when SqlTypes.FindForNumber(text) is { } type => $"CAST({Sql} AS {type})",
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
        catch (Exception failure) when (BinaryValues.IsInvalidValue(failure))
        {
            throw new SqlStateException(SqlState.InvalidText, $"The value of ${number} is invalid or out of range for {type.SqlName}.");
        }
    }

    private static Parameter Create(string sql, object? value) => new(sql, JsonElement.Parse(JsonText.Encode(value)));

    private static Parameter FromText(string name, PostgresType type, string? text)
    {
        if (type.Element is { } element)
        {
            string? items = text is null ? null : JsonText.EncodeText(ArrayText.Parse(text).Select(item => Normalize(element, item)));
            return Create($"CAST(from_json(CAST({name} AS VARCHAR), '[\"VARCHAR\"]') AS {type.EngineName})", items);
        }

        string sql = type.Name switch
        {
            "bytea" => $"unhex(CAST({name} AS VARCHAR))",
            "numeric" => $"CAST({name} AS {SqlTypes.FindForNumber(text ?? "0") ?? throw new FormatException()})",
            _ => $"CAST({name} AS {type.EngineName})",
        };
        return Create(sql, Normalize(type, text));
    }

    /// <summary>Handles the inputs that the engine's casts would read differently from PostgreSQL.</summary>
    private static object? Normalize(PostgresType type, string? text) => text is null ? null : type.Name switch
    {
        "int2" or "int4" or "int8" or "oid" => long.Parse(text, InvariantCulture),
        "bytea" when text is ['\\', 'x', .. var hex] => Convert.ToHexString(Convert.FromHexString(hex)),
        "bytea" => text.Contains('\\') ? throw new FormatException() : Convert.ToHexString(Encoding.UTF8.GetBytes(text)),
        "date" or "time" or "timestamp" => ZoneOffset().Replace(text, "$1"),
        _ => text,
    };

    [GeneratedRegex(@"(?:(:[0-9.]{2,12}) ?| )(?:Z|[-+][0-9:]{2,8})\z")]
    private static partial Regex ZoneOffset();
}

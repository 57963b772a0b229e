using Cairn.Tables;

namespace Cairn.Sql.Dialect;

/// <summary>Converts to and from json and jsonb. DuckDB holds both as JSON, in any spelling.</summary>
internal static class JsonCasts
{
    /// <summary>Returns null if the cast has no rule here.</summary>
    public static Term? Convert(Casts casts, Term value, SqlType type) => (value.Kind, type.Kind) switch
    {
        (_, Kind.Jsonb) when value.Literal?.Replace(@"\\", "").Contains(@"\u0000") == true =>
            throw TableException.NotSupported(@"The type jsonb cannot hold the character \u0000. Use json."),
        (Kind.Untyped or Kind.Text or Kind.Char, Kind.Jsonb) => OwnCalls.Call("jsonb_read", type, value),
        (Kind.Json, Kind.Jsonb) => OwnCalls.Call("jsonb_format", type, value),
        (Kind.Jsonb, Kind.Json or Kind.Text or Kind.Char) => OwnCalls.Call("jsonb_format", type, value),
        (Kind.Jsonb, Kind.Bool) => OwnCalls.Call("jsonb_scalar", type, value, Term.Of("boolean")),
        (Kind.Jsonb, _) when type.IsNumber => casts.Convert(
            casts.Convert(OwnCalls.Call("jsonb_scalar", Kind.Text, value, Term.Of("number")), Kind.Numeric), type),
        _ => null,
    };

    /// <summary>Returns the name in pg_type of json, jsonb or an array of them, and null for another type.</summary>
    public static string? FindName(SqlType type) => (type.Element ?? type).Kind switch
    {
        Kind.Json => type.Element is null ? "json" : "_json",
        Kind.Jsonb => type.Element is null ? "jsonb" : "_jsonb",
        _ => null,
    };

    /// <summary>Returns the JSON text of a value as to_json writes it. NULL stays NULL.</summary>
    public static Term Encode(Casts casts, Term value)
    {
        Term Call(string function) => OwnCalls.Call(function, Kind.Text, casts.ToOutputText(value));
        switch (value.Kind)
        {
            case Kind.Bool or Kind.Int2 or Kind.Int4 or Kind.Int8 or Kind.Json or Kind.Jsonb:
                return casts.Convert(value, Kind.Text);
            case Kind.Decimal or Kind.Numeric or Kind.Float4 or Kind.Float8:
                return Call("json_number");
            case Kind.Timestamp or Kind.TimestampTz:
                return Call("json_time");
            case Kind.Array:
                Term items = Casts.MapElements(value, item => OrNull(Encode(casts, item)));
                Term list = OwnCalls.Call("array_to_string", Kind.Text, casts.ToTextList(items), Term.Of(","));
                return Term.Cast($"'[' || {list} || ']'", Kind.Text);
            case Kind.Unknown or Kind.Other:
                return Term.Cast($"to_json({value})", Kind.Text);
            default:
                return Call("json_quote");
        }
    }

    public static Term OrNull(Term json) => new($"coalesce({json}, 'null')", Kind.Text);
}

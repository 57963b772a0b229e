using Cairn.Sql.Dialect.Values;

namespace Cairn.Sql.Dialect;

/// <summary>Translates the operators and functions that read json and jsonb.</summary>
/// <remarks>
/// Purpose: the row API stores nested data as text, and other engines store it as structs. Both count as json here, and
/// json is accepted wherever PostgreSQL demands jsonb.
/// </remarks>
internal sealed class JsonCalls(Translation translation)
{
    private Casts Casts => translation.Casts;

    /// <summary>Splits a name such as jsonb_each_text. The operation is empty for another function.</summary>
    public static (Kind Kind, string Operation, bool IsText) SplitName(string name) => name.Split('_') switch
    {
        [("json" or "jsonb") and var type, .. var words] => (
            type == "json" ? Kind.Json : Kind.Jsonb,
            string.Join('_', words is [.. var rest, "text"] ? rest : words),
            words is [.., "text"]),
        _ => (Kind.Json, "", false),
    };

    /// <summary>Returns null if the call has no rule here.</summary>
    public Term? Translate(string name, Term[] arguments)
    {
        if (arguments is not [var value, .. var rest] || !IsDocument(value))
        {
            return null;
        }

        switch (SplitName(name), rest)
        {
            case ((var kind, "typeof", false), []):
                return Call(kind, "typeof", Kind.Text, value);

            // DuckDB's function of this name also takes text, and returns 0 for anything but an array.
            case ((Kind.Json, "array_length", false), [])
                when !IsPostgresOperand(value) || !translation.IsStrict || translation.Job.Dialect.IsLenient:
                return Term.Cast($"json_array_length({value})", translation.IsStrict ? Kind.Int4 : Kind.Int8);
            case ((var kind, "array_length", false), []):
                return Call(kind, "length", Kind.Int4, value);
            case ((var kind, "extract_path", var isText), [var first, ..]) when rest.All(TextCalls.IsText):
                return kind == Kind.Json && rest.Length == 1 && MeansPath(value, first)
                    ? ExtractByPath(value, first, isText)
                    : Extract(kind, "path", isText, value, ToList(new ArrayCalls(translation).Construct(rest)!));

            // PostgreSQL's function of this name takes arrays, and DuckDB's takes keys and values.
            case ((Kind.Json, "object", false), [_]) when value.Literal is [not '{', ..]:
                return translation.Delegate(arguments, pair => $"json_object({pair[0]}, {pair[1]})");
            default:
                return rest is [var right] ? TranslateOperator(value, name, right) : null;
        }
    }

    public Term TranslateArrow(Term value, Term key, bool isText)
    {
        Kind kind = value.Kind == Kind.Jsonb ? Kind.Jsonb : Kind.Json;
        return key.Type.IsInteger || (TextCalls.IsText(key) && !MeansPath(value, key))
            ? Extract(kind, key.Type.IsInteger ? "element" : "field", isText, value, Casts.Convert(key, Kind.Text))
            : ExtractByPath(value, key, isText);
    }

    public Term Subscript(Term value, Term key) =>
        Translate("jsonb_extract_path", [value, Casts.Convert(key, Kind.Text)])!;

    /// <summary>Returns the list of the rows of a function that returns a set, or null for any other call.</summary>
    public Term? ListRows(string name, Term[] arguments) => (SplitName(name), arguments) switch
    {
        ((var kind, "array_elements", var isText), [var value]) when IsDocument(value) =>
            List(kind, "elements", isText, value),
        _ => null,
    };

    /// <summary>Returns a list for each column of a function in FROM, or null for any other call.</summary>
    public ScopeColumn[]? ListColumns(string name, Term[] arguments)
    {
        if (SplitName(name) is not (var kind, "each", var isText) || arguments is not [var value] || !IsDocument(value))
        {
            return ListRows(name, arguments) is { } elements ? [new("value", elements)] : null;
        }

        // DuckDB's json_each has more columns.
        if (name == "json_each" && (!IsPostgresOperand(value) || !translation.IsStrict
            || translation.Source.Syntax.Tokens.Any(token => token.Name is "type" or "atom" or "fullkey" or "path")))
        {
            if (IsPostgresOperand(value))
            {
                translation.Warnings.Add("Here, json_each has DuckDB's columns and values. Use jsonb_each instead.");
            }

            return null;
        }

        return [new("key", List(kind, "keys", isText: true, value)), new("value", List(kind, "values", isText, value))];
    }

    private static bool IsDocument(Term value) =>
        value.Type.IsJson || TextCalls.IsText(value) || value.Type.IsForeign || value.Kind == Kind.Array;

    private static bool IsPostgresOperand(Term value) => value.Type.IsJson || value.Kind == Kind.Untyped;

    private static bool IsTextList(Term value) => value.Kind == Kind.Untyped || value.Type.Element is { IsText: true };

    private Term? TranslateOperator(Term left, string symbol, Term right)
    {
        Kind kind = left.Kind == Kind.Jsonb ? Kind.Jsonb : Kind.Json;
        bool isText = symbol is "->>" or "#>>";
        static bool IsJsonText(Term side) => side.Type.IsJson || TextCalls.IsText(side);
        switch (symbol)
        {
            case "->" or "->>":
                return TranslateArrow(left, right, isText);
            case "#>" or "#>>" when IsTextList(right):
                return Extract(kind, "path", isText, left, ToList(right));
            case "?" when TextCalls.IsText(right):
                return Call(Kind.Jsonb, "has", Kind.Bool, left, Casts.Convert(right, Kind.Text));
            case "?|" or "?&" when IsTextList(right):
                return Call(Kind.Jsonb, symbol == "?|" ? "any" : "all", Kind.Bool, left, ToList(right));
            case "<@":
                return TranslateOperator(right, "@>", left);
            case "@>" when IsJsonText(left) && IsJsonText(right):
                return Call(Kind.Jsonb, "contains", Kind.Bool, left, ToDocument(right, Kind.Jsonb));
            case "||" when IsPostgresOperand(left) && IsPostgresOperand(right)
                && (kind == Kind.Jsonb || right.Kind == Kind.Jsonb):
                return Call(Kind.Jsonb, "concat", Kind.Jsonb, left, ToDocument(right, Kind.Jsonb));

            // A column that was declared as jsonb can have the type json, for which || joins the texts.
            case "||" when left.Kind == Kind.Json && right is { Kind: Kind.Json } or { Literal: ['{' or '[', _, ..] }:
                translation.Warnings.Add("The operator || joins the texts of json values. Cast to jsonb to merge.");
                return null;
            default:
                return null;
        }
    }

    /// <summary>Whether a key is one of DuckDB's paths, such as '$.a[0]' or '/a/0'.</summary>
    private bool MeansPath(Term value, Term key)
    {
        if (!value.Type.IsJson)
        {
            return JsonFunctions.IsEnginePath(key.Literal) || key.Literal is "$" or ['/', ..];
        }

        if (JsonFunctions.IsEnginePath(key.Literal))
        {
            translation.Warnings.Add(
                "Cairn reads a key such as '$.a' as a path, but PostgreSQL reads it as one key. Use #> or #>>.");
        }

        return JsonFunctions.IsEnginePath(key.Literal);
    }

    private Term ExtractByPath(Term value, Term path, bool isText) => translation.Delegate(
        [value, path], sides => $"json_extract{(isText ? "_string" : "")}({sides[0]}, {sides[1]})");

    private Term ToDocument(Term value, Kind kind) => value.Kind switch
    {
        Kind.Untyped => Casts.Convert(value, kind),
        Kind.Unknown or Kind.Other or Kind.Array => Term.Cast(value.Sql, Kind.Json),
        _ => value,
    };

    private Term ToList(Term texts) => Casts.ToTextList(Casts.Convert(texts, SqlType.ArrayOf(Kind.Text)));

    private Term Call(Kind kind, string operation, SqlType result, Term value, params Term[] others) =>
        OwnCalls.Call($"{JsonCasts.FindName(kind)}_{operation}", result, [ToDocument(value, kind), .. others]);

    private Term Extract(Kind kind, string operation, bool isText, Term value, Term key) =>
        Call(kind, isText ? $"{operation}_text" : operation, isText ? Kind.Text : kind, value, key);

    private Term List(Kind kind, string operation, bool isText, Term value)
    {
        Term json = Call(kind, isText ? $"{operation}_text" : operation, Kind.Json, value);
        Term texts = Term.Cast(json.Sql, SqlType.ArrayOf(Kind.Text));
        return isText ? texts : Term.Cast(texts.Sql, SqlType.ArrayOf(kind));
    }
}

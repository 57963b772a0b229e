using System.Text.Json;

namespace Cairn.Sql.Values;

/// <summary>A conversion that DuckDB's binder has put into the plan of a statement.</summary>
/// <param name="Source">The type of the operand.</param>
/// <param name="Target">The type of the result.</param>
/// <param name="Location">The offset in bytes of the CAST or the ::. For an implicit conversion, it is the operand's.</param>
internal sealed record PlanCast(PlanType Source, PlanType Target, long? Location)
{
    /// <summary>The operand is a column, and not an expression.</summary>
    public bool IsOfColumn { get; private init; }

    public bool IsOfConstant { get; private init; }

    /// <summary>The offset of the operand, if it is known.</summary>
    public long? OperandLocation { get; private init; }

    /// <summary>The result is an operand of a comparison or of a join condition.</summary>
    public bool IsCompared { get; private init; }

    /// <summary>Returns the casts in the result of json_serialize_plan, and the offsets of all expressions that have one.</summary>
    public static (List<PlanCast> Casts, HashSet<long> Locations) ReadAll(JsonElement plan)
    {
        List<PlanCast> casts = [];
        HashSet<long> locations = [];
        Stack<(JsonElement Node, bool IsCompared)> pending = new([(plan, false)]);
        while (pending.TryPop(out var next))
        {
            (JsonElement node, bool isCompared) = next;
            if (node.ValueKind == JsonValueKind.Array)
            {
                node.EnumerateArray().ToList().ForEach(item => pending.Push((item, isCompared)));
            }
            else if (node.ValueKind == JsonValueKind.Object)
            {
                bool compares = node.TryGetProperty("comparison", out _)
                    || TextOf(node, "type").StartsWith("COMPARE_", StringComparison.Ordinal);
                node.EnumerateObject().ToList().ForEach(property => pending.Push((property.Value, compares)));
                locations.Add(LocationOf(node) ?? -1);
                if (TextOf(node, "expression_class") == "BOUND_CAST")
                {
                    casts.Add(Read(node) with { IsCompared = isCompared });
                }
            }
        }

        return (casts, locations);
    }

    private static PlanCast Read(JsonElement cast)
    {
        JsonElement operand = cast.GetProperty("child");
        string kind = TextOf(operand, "expression_class");
        bool isCastText = kind == "BOUND_CAST" && TypeOf(operand).Name == "VARCHAR"
            && Read(operand) is { IsOfConstant: true, Source.Name: "VARCHAR" };
        return new(TypeOf(operand), TypeOf(cast), LocationOf(cast))
        {
            IsOfColumn = kind is "BOUND_REF" or "BOUND_COLUMN_REF",
            IsOfConstant = kind == "BOUND_CONSTANT" || isCastText,
            OperandLocation = LocationOf(operand),
        };
    }

    private static PlanType TypeOf(JsonElement expression)
    {
        JsonElement type = Find(expression, "return_type") ?? Find(Find(expression, "value"), "type") ?? default;
        int Size(string name) => Find(Find(type, "type_info"), name)?.GetInt32() ?? 0;
        return new(TextOf(type, "id"), Size("width"), Size("scale"));
    }

    private static long? LocationOf(JsonElement node) =>
        Find(node, "query_location") is { ValueKind: JsonValueKind.Number } place && place.TryGetInt64(out long offset) ? offset : null;

    private static string TextOf(JsonElement node, string name) =>
        Find(node, name) is { ValueKind: JsonValueKind.String } text ? text.GetString()! : "";

    private static JsonElement? Find(JsonElement? node, string name) =>
        node is { ValueKind: JsonValueKind.Object } parent && parent.TryGetProperty(name, out JsonElement value) ? value : null;
}

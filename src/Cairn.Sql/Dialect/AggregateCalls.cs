using Cairn.Sql.Dialect.Values;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Dialect;

/// <summary>
/// Translates one call of an aggregate or a window function. Some become several of DuckDB's aggregates.
/// </summary>
/// <param name="translation">The statement's state.</param>
/// <param name="clauses">The clauses of the call, which each of those aggregates repeats.</param>
internal sealed class AggregateCalls(Translation translation, CallClauses clauses)
{
    private Casts Casts => translation.Casts;

    /// <summary>Returns null if the call has no rule here.</summary>
    public Term? Translate(string name, Term[] arguments)
    {
        Func<Term, Term> normalize = name == "count" ? Comparisons.ToKey : Comparisons.Normalize;
        arguments = clauses.IsDistinct ? [.. arguments.Select(normalize)] : arguments;
        if (arguments is [{ Kind: Kind.Untyped } first, .. var rest] && FindDefault(name) is { } kind)
        {
            arguments = [Casts.Convert(first, kind), .. rest];
        }

        if (IsRoundedDifferently(name, arguments))
        {
            translation.Warnings.Add($"The last digits of {name} can differ from PostgreSQL's, because its "
                + "floating-point steps are rounded differently. Round the result before you compare it.");
        }

        return ApplyRule(name, arguments);
    }

    private Term? ApplyRule(string name, Term[] arguments) => (name, arguments) switch
    {
        ("count" or "count_star" or "row_number" or "rank" or "dense_rank", _) => Call(name, Kind.Int8, arguments),
        ("ntile", [var count]) => Tile(count),
        ("bool_and" or "bool_or", [{ Kind: Kind.Bool } condition]) => Call(name, Kind.Bool, condition),

        // In a correlated subquery without rows, DuckDB's regr_count is NULL.
        ("regr_count", [var y, var x]) =>
            Count(new Term($"CASE WHEN {y} IS NOT NULL AND {x} IS NOT NULL THEN 1 END", Kind.Int4)),
        ("sum" or "avg", [{ Kind: Kind.Time } time]) when translation.IsStrict || name == "sum" =>
            Translate(name, [Casts.Convert(time, Kind.Interval)]),
        ("every", [var condition]) => Call("bool_and", Kind.Bool, condition),
        ("sum", [{ Kind: Kind.Int2 or Kind.Int4 } value]) when translation.IsStrict => Cast(name, Kind.Int8, value),
        ("sum", [{ Kind: Kind.Float4 } value]) when translation.IsStrict => Cast(name, Kind.Float4, value),
        ("sum" or "avg", [{ Kind: Kind.Float8 } value]) when translation.IsStrict => AddDoubles(name, value),
        ("quantile_disc", [var fraction]) when clauses.OrderedArgument is { Kind: > Kind.Untyped } value
            && (IsNumber(fraction) || fraction.Kind == Kind.Array) => PickPercentiles(value, fraction),
        ("quantile_cont", [var fraction]) when IsNumber(fraction)
            && clauses.OrderedArgument is { Type.IsNumber: true } value =>
            Call(name, value.Type, Casts.Convert(fraction, Kind.Float8)),
        ("sum", [{ Type.IsExact: true } or { Kind: Kind.Interval }]) => Sum(arguments[0]),
        ("avg", [{ Type.IsExact: true } value]) => translation.Arithmetic.Compute(Sum(value), "/", Count(value)),
        ("avg", [{ Kind: Kind.Interval } value]) =>
            OwnCalls.Call("interval/", Kind.Interval, Sum(value), Count(value)),
        ("var_samp" or "var_pop" or "stddev_samp" or "stddev_pop", [{ Type.IsExact: true } value]) =>
            Spread(name, value),
        ("var_samp" or "var_pop" or "stddev_samp" or "stddev_pop", [{ Type.IsFloat: true } value]) =>
            Call(name, Kind.Float8, ToDouble(value)),
        ("covar_pop" or "covar_samp", [var y, var x]) when arguments.All(IsNumber) =>
            Covary(name, Casts.Convert(y, Kind.Float8), Casts.Convert(x, Kind.Float8)),
        ("regr_avgx" or "regr_avgy" or "regr_sxx" or "regr_sxy" or "regr_syy",
            [_, _]) when arguments.All(IsNumber) => Call(name, Kind.Float8, [.. arguments.Select(ToDouble)]),
        ("nth_value", [{ Kind: > Kind.Untyped } value, { Number: not > 0 } place]) => Call(
            name, value.Type, value, Translation.RefuseIf(
                $"{place} < 1", "nth_value below 1", "Count from 1.", Casts.Convert(place, Kind.Int8))),
        ("min" or "max", [{ Kind: Kind.Numeric or Kind.Interval or Kind.Char } value]) =>
            Call($"arg_{name}", value.Type, value, Comparisons.ToKey(value)),
        ("min" or "max" or "first_value" or "last_value" or "nth_value" or "any_value",
            [{ Kind: > Kind.Untyped } value, ..])
            when arguments.Length == (name == "nth_value" ? 2 : 1) => Call(name, value.Type, arguments),
        ("lag" or "lead", [{ Kind: > Kind.Untyped } value, ..]) => Shift(name, value, arguments),
        ("array_agg", [{ Kind: Kind.Jsonb } value]) when clauses.IsDistinct =>
            clauses.IsOrdered ? null : Sort(Call(name, SqlType.ArrayOf(value.Type), value), "ASC"),
        ("array_agg", [{ Kind: > Kind.Untyped } value]) when Casts.ToElement(value) is var element =>
            new Term(clauses.WriteSorted(SqlText.Name(name), element.Sql), Collect(element)),
        ("string_agg", [var value, var separator]) when arguments.All(TextCalls.IsText) =>
            Concatenate(Casts.Convert(value, Kind.Text), Casts.Convert(separator, Kind.Text)),
        ("corr" or "regr_slope" or "regr_intercept" or "regr_r2", [_, _]) when arguments.All(IsNumber) => new Term(
            $"nullif({Call(name, Kind.Float8, [.. arguments.Select(ToDouble)])}, 'NaN')",
            Kind.Float8),
        _ => null,
    };

    /// <summary>Only DuckDB has list literals such as [a, b], so their aggregate is a list of lists.</summary>
    private static SqlType Collect(Term element) => element.Sql.StartsWith("\"list_value\"", StringComparison.Ordinal)
        ? SqlType.ArrayOf(element.Type)
        : SqlType.Collect(element.Type);

    private static bool IsRoundedDifferently(string name, Term[] arguments) => name switch
    {
        "sum" => arguments is [{ Kind: Kind.Float4 }],
        "var_samp" or "var_pop" or "stddev_samp" or "stddev_pop" => arguments is [{ Type.IsFloat: true }],
        _ => name is "corr" or "covar_pop" or "covar_samp" or "regr_slope" or "regr_intercept" or "regr_r2"
            or "regr_sxx" or "regr_sxy" or "regr_syy",
    };

    /// <summary>Sorts a list in PostgreSQL's order, but with its NULLs at the end.</summary>
    private static Term Sort(Term list, string direction)
    {
        Term item = new("cairn_item", list.Type.Element!);
        string Write(string values) => $"list_sort({values}, '{direction}', 'NULLS LAST')";
        string pairs = $"list_transform({list}, lambda {item}: "
            + $"CASE WHEN {item} IS NOT NULL THEN struct_pack(k := {Comparisons.ToKey(item)}, v := {item}) END)";
        return list with
        {
            Sql = Groups.NeedsKey(item)
                ? $"list_transform({Write(pairs)}, lambda cairn_pair: struct_extract(cairn_pair, 'v'))"
                : Write(list.Sql),
        };
    }

    /// <summary>DuckDB's percentile_disc rounds the position differently, and can thus take the next row.</summary>
    private Term PickPercentiles(Term value, Term fractions)
    {
        Term all = new(clauses.WriteUnordered("list", value.Sql), SqlType.ArrayOf(value.Type));
        Term sorted = Sort(all, clauses.IsDescending ? "DESC" : "ASC");
        string count = clauses.WriteUnordered("count", value.Sql);
        string refusal = SqlFailure.Raise(SqlCondition.NumericOutOfRange, "A percentile must be from 0 to 1.");

        // The position 0 yields NULL.
        Term Locate(Term fraction) => Term.Cast(
            $"CASE WHEN {fraction} IS NULL THEN 0 WHEN {fraction} NOT BETWEEN 0 AND 1 THEN {refusal} "
            + $"ELSE greatest(1, ceil({fraction} * {count})) END",
            Kind.Int8);
        if (fractions.Kind != Kind.Array)
        {
            return new Term($"{sorted}[{Locate(Casts.Convert(fractions, Kind.Float8))}]", value.Type);
        }

        Term places = Casts.MapElements(Casts.Convert(fractions, SqlType.ArrayOf(Kind.Float8)), Locate);
        return all with { Sql = $"CASE WHEN {count} > 0 THEN list_select({sorted}, {places}) END" };
    }

    /// <summary>DuckDB's sum of finite values can become infinite.</summary>
    private Term AddDoubles(string name, Term value)
    {
        Term result = Cast(name, Kind.Float8, value);
        string refusal = SqlFailure.Raise(
            SqlCondition.NumericOutOfRange, "A sum is out of range for double precision. Divide the values first.");
        string areFinite = clauses.WriteUnordered("bool_and", $"isfinite({value})");
        return Term.Cast(
            $"CASE WHEN NOT isfinite({result}) AND {areFinite} THEN {refusal} ELSE {result} END", Kind.Float8);
    }

    private static bool IsNumber(Term value) => value.Type.IsNumber || value.Kind == Kind.Untyped;

    /// <summary>Returns the type of a first argument that has none.</summary>
    private static Kind? FindDefault(string name) => name switch
    {
        "min" or "max" or "array_agg" or "any_value" or "first_value" or "last_value" or "nth_value"
            or "lag" or "lead" => Kind.Text,
        "bool_and" or "bool_or" or "every" => Kind.Bool,
        "var_samp" or "var_pop" or "stddev_samp" or "stddev_pop" => Kind.Float8,
        _ => null,
    };

    /// <summary>PostgreSQL reads the count once for each partition, and DuckDB for each row.</summary>
    private Term Tile(Term count)
    {
        if (count.Outline.Contains('"') && !count.Outline.Contains("(SELECT ", StringComparison.Ordinal))
        {
            translation.Refuse("ntile with a column as its argument", "Use a constant or a subquery.");
        }

        return Cast("ntile", Kind.Int4, Casts.Convert(count, Kind.Int4));
    }

    private Term Concatenate(Term value, Term separator) =>
        new(clauses.WriteSorted("\"string_agg\"", value.Sql, $"coalesce({separator}, '')"), Kind.Text);

    private Term Call(string name, SqlType type, params Term[] arguments) =>
        new(clauses.Write(SqlText.Name(name), arguments.Select(argument => argument.Sql)), type);

    private Term Cast(string name, SqlType type, params Term[] arguments) =>
        Term.Cast(Call(name, type, arguments).Sql, type);

    private Term ToDouble(Term value)
    {
        Term number = Casts.Convert(value, Kind.Float8);
        return value.Type.IsFloat
            ? Translation.RefuseIf(
                $"NOT isfinite({number})", "statistics of NaN or infinity", "Exclude such values with FILTER.", number)
            : number;
    }

    /// <summary>A value that is not finite makes the result NaN. DuckDB's can also be infinite.</summary>
    private Term Covary(string name, Term y, Term x) =>
        new($"({Call(name, Kind.Float8, y, x)} + {clauses.WriteUnordered("sum", $"{y} * 0 + {x} * 0")})", Kind.Float8);

    private Term Count(Term value) => Call("count", Kind.Int8, value);

    private Term? Shift(string name, Term value, Term[] arguments) => arguments is [_, var distance, var fallback]
        ? translation.Comparisons.Choose(
            [value, fallback], values => Call(name, value.Type, values[0], distance, values[1]).Sql)
        : Call(name, value.Type, arguments);

    private Term Sum(Term value)
    {
        SqlType whole = SqlType.Whole(SqlType.MaxPrecision);
        if (value.Kind is not (Kind.Numeric or Kind.Interval))
        {
            SqlType type =
                SqlType.Decimal(SqlType.MaxPrecision, value.Type.Scale) with { IsPadded = value.Type.IsPadded };
            return Call("sum", value.Type.IsHeldAsInteger ? whole : type, value);
        }

        RefuseDistinct();
        if (value.Kind == Kind.Interval)
        {
            string Total(string part, Kind kind) => Cast("sum", kind, new Term(part, kind)).Sql;
            return Term.Cast(
                $"to_months({Total($"12 * date_part('year', {value}) + date_part('month', {value})", Kind.Int4)}) "
                + $"+ to_days({Total($"date_part('day', {value})", Kind.Int4)}) "
                + $"+ to_microseconds({Total($"epoch_us({value} - {Clock.CalendarPart(value)})", Kind.Int8)})",
                Kind.Interval);
        }

        IEnumerable<Term> parts = Enumerable.Range(0, OwnFunctions.SumParts)
            .Select(index => Call("sum", whole, OwnCalls.Call("numeric_part", whole, value, Term.Of(index))));
        Term scale = Call("max", Kind.Int4, OwnCalls.Call("numeric_scale", Kind.Int4, value));
        return OwnCalls.Call("numeric_sum", Kind.Numeric, [scale, .. parts]);
    }

    private Term Spread(string name, Term value)
    {
        RefuseDistinct();
        Term Compute(Term left, string symbol, Term right) => translation.Arithmetic.Compute(left, symbol, right)!;
        Term Exact(Term number) => Casts.Convert(number, Kind.Numeric);
        Term SumProducts(Term left, Term right) => Exact(Sum(Compute(Casts.ToAnyNumeric(left), "*", right)));
        if (value.Type.HasDefaultScale)
        {
            translation.Warnings.Add(
                $"For a numeric column without a scale, {name} can have more digits than in PostgreSQL. Round it.");
        }

        Term squares;
        if (value.Kind == Kind.Int8)
        {
            // The sum of the squares can exceed 128 bits, so each value is split into two halves.
            Term unit = Term.Of(1 << 30);
            Term high = new($"({value} >> 30)", SqlType.Whole(10));
            Term low = new($"({value} & {(1 << 30) - 1})", SqlType.Whole(10));
            Term middle = Compute(SumProducts(high, low), "*", Term.Of(2));
            Term upper = Compute(Compute(SumProducts(high, high), "*", unit), "+", middle);
            squares = Compute(Compute(upper, "*", unit), "+", SumProducts(low, low));
        }
        else
        {
            squares = SumProducts(value, value);
        }

        return OwnCalls.Call("numeric_spread", Kind.Numeric, Term.Of(name), Count(value), Exact(Sum(value)), squares);
    }

    private void RefuseDistinct()
    {
        if (clauses.IsDistinct)
        {
            throw TableException.NotSupported(
                "Cairn cannot use DISTINCT in this aggregate. Use SELECT DISTINCT in a subquery.");
        }
    }
}

namespace Cairn.Sql.Dialect;

/// <summary>Translates +, -, *, / and % on numbers.</summary>
internal sealed class Arithmetic(Translation translation)
{
    private Casts Casts => translation.Casts;

    /// <summary>Returns null unless the operands are numbers.</summary>
    public Term? Translate(Term left, string symbol, Term right)
    {
        left = left.Kind == Kind.Untyped ? Adapt(left, right.Type) : left;
        right = right.Kind == Kind.Untyped ? Adapt(right, left.Type) : right;
        if (!left.Type.IsNumber || !right.Type.IsNumber)
        {
            return null;
        }

        if (symbol != "/" || translation.IsStrict || !left.Type.IsExact || !right.Type.IsExact)
        {
            return Compute(left, symbol, right);
        }

        translation.WarnOfDifference(left.Type.IsInteger && right.Type.IsInteger
            ? "The operator / divides integers as floating-point numbers, so 1 / 2 is 0.5, but 0 in PostgreSQL"
            : "The operator / divides numeric values as floating-point numbers, which have about 15 digits");
        return Compute(Casts.Convert(left, Kind.Float8), symbol, right);
    }

    /// <summary>Computes PostgreSQL's result for two numbers, whatever the setting is.</summary>
    public Term? Compute(Term left, string symbol, Term right)
    {
        if (left.Type.IsFloat || right.Type.IsFloat)
        {
            if (symbol == "%")
            {
                return null;
            }

            // A double has enough digits that rounding its result to a real gives the correct real.
            Term result =
                OwnCalls.CallForDoubles(symbol, Casts.Convert(left, Kind.Float8), Casts.Convert(right, Kind.Float8));
            return left.Kind == Kind.Float4 && right.Kind == Kind.Float4 ? Casts.Convert(result, Kind.Float4) : result;
        }

        if (left.Type.IsInteger && right.Type.IsInteger)
        {
            return OnIntegers(left, symbol, right, left.Kind > right.Kind ? left.Kind : right.Kind);
        }

        return OnNumerics(Casts.ToAnyNumeric(left), symbol, Casts.ToAnyNumeric(right), IsWhole(left) && IsWhole(right));
    }

    private static bool IsWhole(Term value) => value.Type.IsHeldAsInteger;

    /// <summary>Returns the type of the result, or null if DuckDB's decimals may be unable to hold it.</summary>
    private static SqlType? FindDecimal(SqlType left, string symbol, SqlType right)
    {
        if (symbol == "/" || left.Kind != Kind.Decimal || right.Kind != Kind.Decimal)
        {
            return null;
        }

        int scale = symbol == "*" ? left.Scale + right.Scale : Math.Max(left.Scale, right.Scale);
        int precision = scale + symbol switch
        {
            "*" => left.WholeDigits + right.WholeDigits,
            "%" => Math.Min(left.WholeDigits, right.WholeDigits),
            _ => Math.Max(left.WholeDigits, right.WholeDigits) + 1,
        };

        // Sums and wide columns rarely use their whole precision. Their arithmetic stays fast, and fails if it
        // overflows.
        bool hasUnknownSize = Math.Max(left.Precision, right.Precision) == SqlType.MaxPrecision;
        return precision <= SqlType.MaxPrecision || (hasUnknownSize && scale <= Comparisons.MaxRoomyScale)
            ? SqlType.Decimal(Math.Clamp(precision, 1, SqlType.MaxPrecision), scale) with { IsPadded =
                left.IsPadded || right.IsPadded }
            : null;
    }

    private Term Adapt(Term untyped, SqlType other) => other switch
    {
        { Kind: Kind.Decimal or Kind.Numeric } => Casts.ToAnyNumeric(untyped),
        { IsNumber: true } => Casts.Convert(untyped, other.Standard),
        _ => untyped,
    };

    private Term OnIntegers(Term left, string symbol, Term right, SqlType type)
    {
        if (symbol is "/" or "%" && right.Number is null or 0 or -1)
        {
            return OwnCalls.CallForIntegers(symbol, type, left, right);
        }

        return new Term(
            $"({Casts.Convert(left, type)} {(symbol == "/" ? "//" : symbol)} {Casts.Convert(right, type)})", type);
    }

    private Term OnNumerics(Term left, string symbol, Term right, bool areWhole)
    {
        Term Exact() => OwnCalls.Call(
            $"numeric{symbol}", Kind.Numeric, Casts.Convert(left, Kind.Numeric), Casts.Convert(right, Kind.Numeric));
        if (FindDecimal(left.Type, symbol, right.Type) is not { } type
            || (type.Precision == SqlType.MaxPrecision && left.Literal is not null && right.Literal is not null))
        {
            return Exact();
        }

        type = areWhole ? SqlType.Whole(type.Precision) : type;
        bool canUnpad =
            type.IsPadded && new[] { left, right }.All(value => !value.Type.IsPadded || value.Unpadded is not null);
        SqlType wide = areWhole ? SqlType.Whole(Math.Max(left.Type.Precision, right.Type.Precision)) : type;
        string sql = symbol switch
        {
            "%" when areWhole && right.Literal is not (null or "0") =>
                $"{Term.Cast(left.Sql, wide)} % {Term.Cast(right.Sql, wide)}",
            "%" => Exact().Sql,
            "*" when !areWhole => $"{Term.Cast(left.Sql, SqlType.Decimal(type.Precision, left.Type.Scale))} "
                + $"* {Term.Cast(right.Sql, SqlType.Decimal(right.Type.Precision, right.Type.Scale))}",
            _ => $"{Term.Cast(left.Sql, type)} {symbol} {Term.Cast(right.Sql, type)}",
        };
        return Term.Cast(sql, type) with { Unpadded = canUnpad ? Exact().Sql : null };
    }
}

using System.Text.RegularExpressions;
using Cairn.Tables;
using Cairn.Tables.Engine;

namespace Cairn.Sql.Dialect;

/// <summary>
/// The functions and operators whose translation is a template, and PostgreSQL's choice among their variants.
/// </summary>
/// <remarks>
/// A line has the form "name(parameter types) result type = template". In a template, {0} is the first argument. The
/// template "@name" calls one of Cairn's text functions, "#name" a function on doubles, and "$name" one on integers. An
/// omitted template calls DuckDB's function or operator of the same name. The type "local" is a timestamptz in the
/// session's local time.
/// Among the variants with the most exact argument types, the first one applies. PostgreSQL's preferred types thus come
/// first.
/// </remarks>
internal static partial class Signatures
{
    private const string Numbers = """
        abs(float8) float8;  abs(float4) float4;  abs(int2) int2;  abs(int4) int4;  abs(int8) int8
        abs(numeric) numeric = @numeric_abs
        -(float8) float8;  -(float4) float4;  -(int2) int2
        -(int4) int4;  -(int8) int8;  -(numeric) numeric = @numeric_negate
        round(float8) float8 = #rint;  trunc(float8) float8;  floor(float8) float8;  ceil(float8) float8
        round(numeric) numeric = @numeric_round;  round(numeric, int4) numeric = @numeric_round
        trunc(numeric) numeric = @numeric_trunc;  trunc(numeric, int4) numeric = @numeric_trunc
        floor(numeric) numeric = @numeric_floor;  ceil(numeric) numeric = @numeric_ceil
        sign(float8) float8;  sign(numeric) numeric = @numeric_sign
        sqrt(float8) float8 = #sqrt;  sqrt(numeric) numeric = @numeric_sqrt;  cbrt(float8) float8
        exp(float8) float8 = #exp;  exp(numeric) numeric = @numeric_exp
        ln(float8) float8 = #ln;  ln(numeric) numeric = @numeric_ln
        log(float8) float8 = #log;  log(numeric) numeric = @numeric_log10;  log(numeric, numeric) numeric = @numeric_log
        power(float8, float8) float8 = #power;  power(numeric, numeric) numeric = @numeric_power
        div(numeric, numeric) numeric = @numeric_div;  scale(numeric) int4 = @numeric_scale
        trim_scale(numeric) numeric = @numeric_trim
        degrees(float8) float8 = #degrees;  radians(float8) float8 = #radians;  pi() float8;  random() float8
        sin(float8) float8;  cos(float8) float8;  tan(float8) float8;  asin(float8) float8;  acos(float8) float8
        atan(float8) float8;  atan2(float8, float8) float8
        cot(float8) float8 = #cot;  sinh(float8) float8;  cosh(float8) float8;  tanh(float8) float8
        asinh(float8) float8;  acosh(float8) float8 = #acosh;  atanh(float8) float8
        gcd(int4, int4) int4;  gcd(int8, int8) int8;  lcm(int4, int4) int4;  lcm(int8, int8) int8
        &(int2, int2) int2;  &(int4, int4) int4;  &(int8, int8) int8
        |(int2, int2) int2;  |(int4, int4) int4;  |(int8, int8) int8
        ~(int2) int2;  ~(int4) int4;  ~(int8) int8
        <<(int2, int4) int2 = $shift_left_int2;  <<(int4, int4) int4 = $shift_left_int4
        <<(int8, int4) int8 = $shift_left_int8
        >>(int2, int4) int2 = $shift_right_int4;  >>(int4, int4) int4 = $shift_right_int4
        >>(int8, int4) int8 = $shift_right_int8
        """;

    // PostgreSQL leaves the sharp s as it is in upper case. U+FFFF, which is not a character, protects it.
    private const string Texts = """
        length(text) int4;  length(bytea) int4 = octet_length({0})
        octet_length(text) int4 = strlen({0});  octet_length(bytea) int4
        bit_length(text) int4;  bit_length(bytea) int4 = 8 * octet_length({0})
        lower(text) text;  upper(text) text = replace(upper(replace({0}, chr(223), chr(65535))), chr(65535), chr(223))
        initcap(text) text = @initcap;  reverse(text) text = @reverse;  ascii(text) int4;  chr(int4) text = @chr
        left(text, int4) text;  repeat(text, int4) text;  replace(text, text, text) text
        translate(text, text, text) text;  strpos(text, text) int4;  starts_with(text, text) bool
        right(text, int4) text;  md5(text) text;  md5(bytea) text
        btrim(text) text = trim({0}, ' ');  ltrim(text) text = ltrim({0}, ' ');  rtrim(text) text = rtrim({0}, ' ')
        btrim(text, text) text = trim({0}, {1});  ltrim(text, text) text;  rtrim(text, text) text
        substring(text, int4) text = @substring;  substring(text, int4, int4) text = @substring
        overlay(text, text, int4) text = @overlay;  overlay(text, text, int4, int4) text = @overlay
        lpad(text, int4) text = @lpad;  lpad(text, int4, text) text = @lpad
        rpad(text, int4) text = @rpad;  rpad(text, int4, text) text = @rpad
        split_part(text, text, int4) text = @split_part;  quote_ident(text) text = @quote_ident
        to_hex(int4) text = lower(to_hex(CAST({0} AS BIGINT) & 4294967295));  to_hex(int8) text = lower(to_hex({0}))
        sha256(bytea) bytea = unhex(sha256({0}));  ||(text, text) text;  ||(bytea, bytea) bytea
        """;

    private const string Times = """
        +(date, int4) date;  +(int4, date) date;  -(date, int4) date;  -(date, date) int4 = {finite}
        +(interval, interval) interval;  -(interval, interval) interval;  -(interval) interval
        +(timestamp, interval) timestamp;  +(interval, timestamp) timestamp;  -(timestamp, interval) timestamp
        +(time, interval) time;  +(interval, time) time;  -(time, interval) time
        +(date, time) timestamp;  +(time, date) timestamp
        -(timestamp, timestamp) interval = {finite};  -(utc, utc) interval = {finite}
        -(time, time) interval = to_microseconds(epoch_us({0}) - epoch_us({1}))
        *(interval, float8) interval = @interval*;  /(interval, float8) interval = @interval/
        age(local, local) interval;  age(timestamp, timestamp) interval
        justify_hours(interval) interval = @justify_hours;  justify_days(interval) interval = @justify_days
        justify_interval(interval) interval = @justify_interval
        to_char(local, text) text = @to_char;  to_char(timestamp, text) text = @to_char
        to_date(text, text) date = @to_date
        isfinite(date) bool;  isfinite(timestamp) bool;  isfinite(timestamptz) bool
        now() timestamptz;  statement_timestamp() timestamptz = now()
        make_date(int4, int4, int4) date = make_date({day})
        make_time(int4, int4, float8) time
        make_timestamp(int4, int4, int4, int4, int4, float8) timestamp = make_timestamp({day}, {3}, {4}, {5})
        make_timestamptz(int4, int4, int4, int4, int4, float8) local = make_timestamp({day}, {3}, {4}, {5})
        """;

    // PostgreSQL has no year 0. The day 0 makes DuckDB reject it.
    private const string Day = "{0} + ({0} < 0)::INTEGER, {1}, {2} * ({0} <> 0)::INTEGER";

    private static readonly string FiniteDifference =
        "CASE WHEN CAST(isinf({0}) AS INTEGER) + CAST(isinf({1}) AS INTEGER) > 0 "
        + $"THEN {SqlFailure.Raise(SqlCondition.DatetimeOverflow, "Infinite dates cannot be subtracted.")} "
        + "ELSE {0} - {1} END";

    private static readonly ILookup<string, Signature> All = $"{Numbers}\n{Texts}\n{Times}".Replace("{day}", Day)
        .Split(['\n', ';'], StringSplitOptions.TrimEntries).Select(Signature.Parse)
            .ToLookup(signature => signature.Name);

    /// <summary>Returns null if no variant accepts the arguments.</summary>
    public static Term? Translate(Translation translation, string name, IReadOnlyList<Term> arguments)
    {
        Kind[] kinds = [.. arguments.Select(argument => argument.Kind)];

        // The untyped operand of an operator first tries the type of the other operand.
        Kind[] assumed = !char.IsLetter(name[0]) && kinds.Length == 2
            ? [.. kinds.Select(kind => kind == Kind.Untyped ? kinds.Max() : kind)]
            : kinds;
        Signature? chosen = All[name]
            .Where(signature => signature.Kinds.Length == kinds.Length
                && arguments.Zip(signature.Kinds).All(pair => Accepts(pair.Second, pair.First.Type)))
            .MaxBy(signature =>
                signature.Kinds.Zip(assumed).All(IsExact) ? int.MaxValue : signature.Kinds.Zip(kinds).Count(IsExact));
        if (chosen is null)
        {
            return null;
        }

        Term[] values = [.. arguments.Select((argument, index) =>
        {
            Term value = translation.Casts.Convert(argument, chosen.Kinds[index]);
            return chosen.Parameters[index] switch
            {
                "local" => translation.Clock.ToLocal(value),
                "utc" => Clock.Utc.ToLocal(value),
                _ => value,
            };
        })];
        return chosen.Result == "local"
            ? translation.Clock.ToInstant(Write(chosen, values, Kind.Timestamp))
            : Write(chosen, values, KindOf(chosen.Result));
    }

    private static Kind KindOf(string type) =>
        type is "local" or "utc" ? Kind.TimestampTz : Enum.Parse<Kind>(type, ignoreCase: true);

    private static bool IsExact((Kind Parameter, Kind Argument) pair) =>
        pair.Parameter == pair.Argument || pair is (Kind.Numeric, Kind.Decimal);

    /// <summary>Applies PostgreSQL's implicit casts.</summary>
    public static bool Accepts(Kind parameter, SqlType type) => (type, parameter) switch
    {
        ({ Kind: Kind.Untyped }, _) or ({ Kind: Kind.Char }, Kind.Text) or ({ Kind: Kind.Time }, Kind.Interval) => true,
        ({ IsNumber: true }, >= Kind.Int2 and <= Kind.Float8) => type.Kind <= parameter,
        ({ IsDated: true }, >= Kind.Date and <= Kind.TimestampTz) => type.Kind <= parameter,
        _ => type.Kind == parameter,
    };

    private static Term Write(Signature signature, Term[] values, SqlType result) => signature.Template switch
    {
        ['@', .. var function] => OwnCalls.Call(function, result, values),
        ['#', .. var function] => OwnCalls.CallForDoubles(function, values),
        ['$', .. var function] => OwnCalls.CallForIntegers(function, result, values),
        "" when char.IsLetter(signature.Name[0]) =>
            Term.Cast($"{signature.Name}({SqlText.List(values.Select(value => value.Sql))})", result),
        "" => Term.Cast(values is [var left, var right]
            ? $"{left} {signature.Name} {right}"
            : $"{signature.Name} {values[0]}", result),
        var template => Term.Cast(
            Placeholder().Replace(template == "{finite}" ? FiniteDifference : template, place =>
                values[place.Value[1] - '0'].Sql), result),
    };

    [GeneratedRegex(@"\{[0-9]\}")]
    private static partial Regex Placeholder();

    private sealed record Signature(string Name, string[] Parameters, string Result, string Template)
    {
        public Kind[] Kinds { get; } = [.. Parameters.Select(KindOf)];

        public static Signature Parse(string line)
        {
            string[] halves = line.Split(" = ", 2);
            string[] parts = halves[0].Split('(', ')');
            return new Signature(
                parts[0], parts[1].Split(", ", StringSplitOptions.RemoveEmptyEntries), parts[2].Trim(),
                halves.ElementAtOrDefault(1) ?? "");
        }
    }
}

using System.Text.RegularExpressions;
using Cairn.Sql.Text;
using Cairn.Tables.Engine;
using Cairn.Tables.Schemas;

namespace Cairn.Sql.Values;

/// <summary>The value of a literal or a parameter, and the rules that keep DuckDB from converting it to another value.</summary>
/// <param name="Text">The text without its quotes, or the digits of a number.</param>
/// <param name="IsText">Whether it is a text, which has no type until DuckDB gives it that of the other operand.</param>
internal sealed partial record Constant(string Text, bool IsText)
{
    // Longer texts are neither numbers nor times that any type holds.
    private const int MaxLength = 2_000;

    public ExactNumber? Number { get; } = Text.Length <= MaxLength ? ExactNumber.Parse(Text) : null;

    /// <summary>Whether a conversion that the statement does not spell out could change the text.</summary>
    public bool MayChangeImplicitly => MayChangeInCast || (IsText && Number is { Places: > 0 });

    /// <summary>Whether even a cast could do more than round the text to its type.</summary>
    public bool MayChangeInCast => IsShortText
        && (HasExponent || Number?.WholeDigits > ColumnTypes.MaxPrecision || IsBeforeChrist || HasNanoseconds);

    /// <summary>Whether the text is a date with a time after midnight.</summary>
    public bool HasTimeOfDay => IsShortText && DateWithTime().IsMatch(Text);

    private bool IsShortText => IsText && Text.Length <= MaxLength;

    private bool HasExponent => Number is not null && Text.AsSpan().ContainsAny('e', 'E');

    private bool HasNanoseconds => HasTimeOfDay && PostgresTimes.HasNanoseconds(Text);

    private bool IsBeforeChrist => IsShortText && Era().IsMatch(Text);

    /// <summary>Returns an expression that has exactly the value of the number.</summary>
    public static string CastToDecimal(ExactNumber number) =>
        $"CAST({SqlText.Text(number.Trim().ToString())} AS {ExactNumber.FindType(number.Trim())})";

    /// <summary>Returns the SQL that must replace the constant, or null if DuckDB converts it correctly.</summary>
    /// <remarks>Invariant: the SQL keeps the token, or has a value that Cairn has parsed and written itself.</remarks>
    /// <param name="target">The type to which DuckDB converts it.</param>
    /// <param name="isImplicit">Whether the statement has no cast here. A cast is a request to round.</param>
    /// <param name="warn">Receives a warning if the value changes nevertheless.</param>
    public string? FindReplacement(PlanType target, bool isImplicit, Action<string> warn)
    {
        if (Number is { } number)
        {
            return IsText ? FindReplacement(number, target, isImplicit) : null;
        }

        if (target.IsTimestamp && HasNanoseconds)
        {
            warn("A time in the statement has more than six decimal places, and the others are ignored. Round it to microseconds.");
        }

        if (target.Name == "DATE" && isImplicit && HasTimeOfDay)
        {
            return StatementText.CastToken(Offset().IsMatch(Text) ? "TIMESTAMP WITH TIME ZONE" : "TIMESTAMP");
        }

        return IsBeforeChrist && (target.IsTimestamp || target.Name == "DATE") ? SqlText.Text(PostgresInput.Read(target.Name, Text)) : null;
    }

    [GeneratedRegex(@"^\s*[0-9]{1,7}[-/][0-9]{1,2}[-/][0-9]{1,2}[ T]+[0:.]*[1-9]")]
    private static partial Regex DateWithTime();

    [GeneratedRegex(@":[0-9.]+ ?[-+A-Za-z]")]
    private static partial Regex Offset();

    [GeneratedRegex(@"^\s*[0-9]{3,4}-[0-9]{1,2}-[0-9].{0,50} [bB][cC]\s*\z")]
    private static partial Regex Era();

    private string? FindReplacement(ExactNumber number, PlanType target, bool isImplicit)
    {
        if (target.Name is "FLOAT" or "DOUBLE")
        {
            // This fails for a number that DuckDB would read as infinity or zero.
            _ = PostgresInput.Read(target.Name, Text);
            return null;
        }

        if (!target.IsInteger && !target.IsDecimal)
        {
            return null;
        }

        if (isImplicit && number.Places > target.Scale)
        {
            return ExactNumber.FindType(number.Trim()) is null ? throw PostgresInput.TooManyDigits() : CastToDecimal(number);
        }

        // DuckDB refuses some numbers with an exponent, and rounds others wrongly.
        string type = target.IsDecimal ? $"DECIMAL({target.Precision},{target.Scale})" : "DECIMAL(38,0)";
        return HasExponent ? SqlText.Text(PostgresInput.Read(type, Text)) : null;
    }
}


namespace Cairn.Import.Grids;

/// <summary>What the cells of a column say about one kind of value that can be written in two ways.</summary>
/// <remarks>The first way is the decimal comma, or the day before the month.</remarks>
internal sealed class Reading
{
    public long Fitting { get; private set; }

    /// <summary>The first cell that fits neither way.</summary>
    public (long Line, string Text)? Misfit { get; private set; }

    /// <summary>The first cell that fits only the first way.</summary>
    public (long Line, string Text)? OnlyFirst { get; private set; }

    public (long Line, string Text)? OnlySecond { get; private set; }

    /// <summary>The first cell that means something else in each way.</summary>
    public (long Line, string Text)? Doubt { get; private set; }

    /// <summary>Whether the cells show the first way or the second; null if they show neither.</summary>
    public bool? Shown => OnlyFirst is not null ? true : OnlySecond is not null ? false : null;

    public void Add<T>(long line, string text, T? first, T? second)
        where T : struct
    {
        Fitting += first is null && second is null ? 0 : 1;
        switch (first, second)
        {
            case (null, null):
                Misfit ??= (line, text);
                break;
            case (_, null):
                OnlyFirst ??= (line, text);
                break;
            case (null, _):
                OnlySecond ??= (line, text);
                break;
            default:
                Doubt ??= first.Equals(second) ? null : (line, text);
                break;
        }
    }

    /// <summary>Chooses the way for the column.</summary>
    /// <param name="column">For messages.</param>
    /// <param name="given">By the user.</param>
    /// <param name="elsewhere">What the rest of the file suggests.</param>
    /// <param name="option">Says how the user decides.</param>
    public bool Decide(string column, bool? given, bool? elsewhere, string option)
    {
        bool? isFirst = given ?? Shown ?? elsewhere;
        string Otherwise() => given is null
            ? $"{Problem.Show(OnlyFirst!.Value.Text)} on line {OnlyFirst.Value.Line}. Use one format for the whole column."
            : $"the one you specified. Check {option}.";
        return (isFirst == true ? OnlySecond : OnlyFirst) is var (line, text)
            ? throw Problem.At(line, $"{Problem.Show(text)} in the column {column} has a different format from {Otherwise()}")
            : isFirst is null && Doubt is var (place, value)
                ? throw Problem.At(place, $"{Problem.Show(value)} in the column {column} is ambiguous. Set {option}.")
                : isFirst ?? false;
    }
}

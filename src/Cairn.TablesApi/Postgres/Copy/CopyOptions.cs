using System.Text;
using Cairn.Tables;

namespace Cairn.TablesApi.Postgres.Copy;

/// <summary>The validated options of a COPY.</summary>
/// <remarks>Invariant: an option either means what it means in PostgreSQL, or is refused.</remarks>
internal sealed class CopyOptions
{
    public const string ForceQuote = "force_quote";
    public const string ForceNotNull = "force_not_null";
    public const string ForceNull = "force_null";

    private static readonly string[] CsvNames = ["quote", "escape", ForceQuote, ForceNotNull, ForceNull];

    private readonly IReadOnlyDictionary<string, CopyOption> _given;

    public CopyOptions(IReadOnlyDictionary<string, CopyOption> given, bool isInput)
    {
        _given = given;
        Format = FindText("format") switch
        {
            null or "text" => CopyFormat.Text,
            "csv" => CopyFormat.Csv,
            "binary" => CopyFormat.Binary,
            _ => throw CopyErrors.BadOption("The format of STDIN and STDOUT must be text, csv or binary."),
        };
        MatchesHeader =
            isInput && "match".Equals(given.GetValueOrDefault("header")?.Text, StringComparison.OrdinalIgnoreCase);
        HasHeader = MatchesHeader || IsOn("header");
        foreach (string name in given.Keys)
        {
            CheckApplies(name, isInput);
        }

        Delimiter = ReadCharacter("delimiter", IsCsv ? ',' : '\t');
        Quote = ReadCharacter("quote", '"');
        Escape = ReadCharacter("escape", (char)Quote);
        Null = Encoding.UTF8.GetBytes(FindText("null") ?? (IsCsv ? "" : @"\N"));
        CheckCharacters();
    }

    public CopyFormat Format { get; }

    public bool IsCsv => Format == CopyFormat.Csv;

    public bool HasHeader { get; }

    /// <summary>Whether the header must have the names of the columns.</summary>
    public bool MatchesHeader { get; }

    public byte Delimiter { get; }

    public byte Quote { get; }

    public byte Escape { get; }

    public byte[] Null { get; }

    /// <summary>Returns for each column whether an option such as <see cref="ForceQuote"/> applies to it.</summary>
    public bool[] Select(string option, IReadOnlyList<string> columns)
    {
        IReadOnlyList<string>? names = _given.GetValueOrDefault(option)?.Columns;
        bool[] isSelected = [.. columns.Select(_ => names is [])];
        List<string> all = [.. columns];
        foreach (string name in names ?? [])
        {
            int index = all.Contains(name)
                ? all.IndexOf(name)
                : all.FindIndex(column => column.Equals(name, StringComparison.OrdinalIgnoreCase));
            if (index < 0)
            {
                throw TableException.Invalid(
                    SqlCondition.InvalidColumnReference,
                    $"{option.ToUpperInvariant()} names the column \"{name}\", which is not copied. Remove it.");
            }

            isSelected[index] = true;
        }

        return isSelected;
    }

    private void CheckApplies(string name, bool isInput)
    {
        string shown = name.ToUpperInvariant();
        bool isSupported = name switch
        {
            "format" or "header" or "delimiter" or "null" => true,
            "freeze" => !IsOn(name),
            "encoding" => FindText(name)!.Replace("-", "").Replace("_", "").ToLowerInvariant() is "utf8" or "unicode",
            "on_error" => "stop".Equals(FindText(name), StringComparison.OrdinalIgnoreCase),
            "default" or "log_verbosity" or "reject_limit" => false,
            _ when CsvNames.Contains(name) => true,
            _ => throw CopyErrors.Syntax($"COPY has no option {shown}. Check its spelling."),
        };
        if (!isSupported)
        {
            throw TableException.NotSupported($"Cairn supports only the default of the option {shown}. Omit it.");
        }

        if (Format == CopyFormat.Binary && name is "delimiter" or "null")
        {
            throw CopyErrors.Syntax($"The binary format has no option {shown}. Omit it.");
        }

        if ((!IsCsv && CsvNames.Contains(name)) || (Format == CopyFormat.Binary && HasHeader && name == "header"))
        {
            throw TableException.NotSupported($"The option {shown} does not apply to this format. Use FORMAT csv.");
        }

        if (name is ForceQuote or ForceNotNull or ForceNull && isInput == (name == ForceQuote))
        {
            throw TableException.NotSupported(
                $"The option {shown} does not apply to COPY {(isInput ? "FROM" : "TO")}. Omit it.");
        }

        if (name is ForceQuote or ForceNotNull or ForceNull && _given[name].Columns is null)
        {
            throw CopyErrors.BadOption($"The option {shown} needs a list of columns. Write it in parentheses.");
        }
    }

    private void CheckCharacters()
    {
        if (Delimiter is (byte)'\r' or (byte)'\n' || Null.AsSpan().ContainsAny("\r\n"u8)
            || (IsCsv && "\r\n"u8.ContainsAny(Quote, Escape)))
        {
            throw CopyErrors.BadOption(
                "DELIMITER, NULL, QUOTE and ESCAPE cannot contain a line break. Choose other characters.");
        }

        if (IsCsv ? Delimiter == Quote : @"\.abcdefghijklmnopqrstuvwxyz0123456789"u8.Contains(Delimiter))
        {
            throw CopyErrors.BadOption("This delimiter has another meaning in the format. Choose another one.");
        }

        if (Null.Contains(Delimiter) || (IsCsv && Null.Contains(Quote)))
        {
            throw TableException.NotSupported(
                "The text for NULL cannot contain the delimiter or the quote. Choose another one.");
        }
    }

    private string? FindText(string name) => _given.GetValueOrDefault(name) switch
    {
        null => null,
        { Text: { } text } => text,
        _ => throw CopyErrors.Syntax($"The option {name.ToUpperInvariant()} needs a value. Add one."),
    };

    private bool IsOn(string name) => _given.GetValueOrDefault(name) switch
    {
        null => false,
        { Text: null, Columns: null } => true,
        _ => FindText(name)!.ToLowerInvariant() switch
        {
            "true" or "on" or "1" => true,
            "false" or "off" or "0" => false,
            _ => throw CopyErrors.Syntax($"The option {name.ToUpperInvariant()} must be true or false."),
        },
    };

    private byte ReadCharacter(string name, char fallback) => FindText(name) switch
    {
        null => (byte)fallback,
        [> '\0' and <= '\x7F' and var character] => (byte)character,
        _ => throw TableException.NotSupported(
            $"The option {name.ToUpperInvariant()} must be a single ASCII character."),
    };
}

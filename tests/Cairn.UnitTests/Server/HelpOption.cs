namespace Cairn.UnitTests.Server;

/// <summary>One line in the list of options of a command's help.</summary>
/// <param name="Label">The first column, such as "-q, --quiet" or "--region &lt;name&gt;".</param>
/// <param name="Description">The second column.</param>
internal sealed record HelpOption(string Label, string Description)
{
    public string[] Flags => [.. Label.Split([',', ' ']).Where(word => word.StartsWith('-'))];

    public static HelpOption Parse(string line)
    {
        string[] columns = line.Trim().Split("  ", 2, StringSplitOptions.TrimEntries);
        if (columns.Length != 2 || !columns[0].StartsWith('-'))
        {
            throw new FormatException($"An option needs its flags and its description on one line: {line}");
        }

        return new HelpOption(columns[0], columns[1]);
    }

    public bool HasFlag(string flag) => Flags.Contains(flag);
}

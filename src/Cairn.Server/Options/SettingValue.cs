namespace Cairn.Server.Options;

/// <summary>A value that the user has set, and where it came from.</summary>
/// <param name="Text">The value, not yet validated.</param>
/// <param name="Origin">The kind of source: argument, variable or file. The admin API reports these words.</param>
/// <param name="Name">The flag, variable or YAML key that was used.</param>
/// <param name="File">The path of the file that held the value, or null if it did not come from a file.</param>
internal sealed record SettingValue(string Text, string Origin, string Name, string? File = null)
{
    public const string FromArgument = "argument";
    public const string FromVariable = "variable";
    public const string FromFile = "file";

    /// <summary>Omits the value, which may be a secret.</summary>
    public override string ToString() => Name;
}

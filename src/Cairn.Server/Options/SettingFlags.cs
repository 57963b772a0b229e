using System.CommandLine;

namespace Cairn.Server.Options;

/// <summary>Adds the flags of settings to a command, with their help texts, and reads them from a parsed command line.</summary>
internal sealed class SettingFlags
{
    private readonly Dictionary<Setting, Option<string?>> _flags = [];

    /// <param name="command">The command that gets the flags.</param>
    /// <param name="settings">The settings in the order of the help text. Those without a flag are skipped.</param>
    public SettingFlags(Command command, IEnumerable<Setting> settings)
    {
        foreach (Setting setting in settings.Where(setting => setting.HasFlag))
        {
            Option<string?> flag = new(setting.Flag)
            {
                HelpName = setting.ValueName,
                Hidden = setting.IsHidden,
                Description = setting.Default is null ? setting.Description : $"{setting.Description} Default: {setting.Default}.",
            };
            _flags.Add(setting, flag);
            command.Add(flag);
        }
    }

    /// <summary>Returns a lookup for the value of a setting's flag. The lookup returns null if the flag was not given.</summary>
    public Func<Setting, string?> Bind(ParseResult parsed) =>
        setting => _flags.TryGetValue(setting, out Option<string?>? flag) ? parsed.GetValue(flag) : null;
}

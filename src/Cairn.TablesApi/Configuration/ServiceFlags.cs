using System.CommandLine;

namespace Cairn.TablesApi.Configuration;

/// <summary>The flags of tables on a command, and the way from them and the environment to a model.</summary>
public sealed class ServiceFlags
{
    private readonly Dictionary<ServiceSetting, Option<string?>> _flags = [];
    private readonly bool _isOwnProcess;
    private readonly bool _onlyForKey;

    /// <param name="command">Gets the flags.</param>
    /// <param name="isOwnProcess">True for cairn tables, false for cairn server.</param>
    /// <param name="onlyForKey">Only the flags on which the derived key depends.</param>
    public ServiceFlags(Command command, bool isOwnProcess, bool onlyForKey = false)
    {
        (_isOwnProcess, _onlyForKey) = (isOwnProcess, onlyForKey);
        foreach (ServiceSetting setting in onlyForKey
            ? [ServiceSettings.File, ServiceSettings.Endpoint]
            : ServiceSettings.Of(isOwnProcess).Where(setting => setting.Flag is not null))
        {
            command.Add(_flags[setting] = new Option<string?>(setting.Flag!)
            {
                HelpName = setting.ValueName,
                Description = setting.Default is null ? setting.Description : $"{setting.Description} Default: {setting.Default}.",
            });
        }
    }

    /// <summary>Every CAIRN_ variable of tables, and whether it decides how well they are protected.</summary>
    public static IEnumerable<(string Name, bool IsProtection)> Variables =>
        from setting in ServiceSettings.Of(isOwnProcess: false)
        from name in setting.Variables(isOwnProcess: false).Concat(setting.FileVariables)
        where !name.StartsWith(ServiceSetting.ForeignPrefix, StringComparison.Ordinal)
        select (name, setting.IsProtection);

    /// <summary>Reads the settings. The model must not be used if there are problems.</summary>
    public ServiceModel Read(ParseResult parsed, IReadOnlyDictionary<string, string> variables, out IReadOnlyList<string> problems)
    {
        string? Given(ServiceSetting setting) => _flags.TryGetValue(setting, out var flag) ? parsed.GetValue(flag) : null;

        // The key is that of cairn tables, which reads names without a prefix too, if that has a store and nothing speaks of a server.
        bool isOwn = _isOwnProcess || (_onlyForKey
            && parsed.GetResult("--credentials-file") is null
            && !variables.Keys.Any(name => name.StartsWith("CAIRN_ROOT_PASSWORD", StringComparison.Ordinal))
            && Read(Given, variables, isOwn: true, out _).Store is { SecretKey.Length: > 0 });
        return Read(Given, variables, isOwn, out problems);
    }

    /// <summary>The same for a command that has no flags for tables.</summary>
    public static ServiceModel Read(IReadOnlyDictionary<string, string> variables, bool isOwnProcess, out IReadOnlyList<string> problems) =>
        Read(_ => null, variables, isOwnProcess, out problems);

    private static ServiceModel Read(
        Func<ServiceSetting, string?> flag, IReadOnlyDictionary<string, string> variables, bool isOwn, out IReadOnlyList<string> problems)
    {
        ServiceOptions options = new(flag, variables, isOwn);
        problems = options.Problems;
        return new ServiceOptionsValidator(options).Build();
    }
}

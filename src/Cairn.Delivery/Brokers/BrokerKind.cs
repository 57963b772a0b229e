using Cairn.Delivery.Events;
using Cairn.Objects.Events;

namespace Cairn.Delivery.Brokers;

/// <summary>A kind of message broker or database that receives events.</summary>
public sealed class BrokerKind
{
    private const string Enable = "ENABLE";

    private readonly Func<BrokerOptions, IBrokerLink> _create;

    internal BrokerKind(string variable, string name, Func<BrokerOptions, IBrokerLink> create, BrokerSetting[] settings)
    {
        (Variable, Name, _create) = (variable, name, create);
        Settings = [.. settings, new(Enable, "on|off", "Enables this target. On by default if the target has an address.")];
    }

    /// <summary>As it stands in the names of variables.</summary>
    public string Variable { get; }

    /// <summary>As it ends an ARN.</summary>
    public string Name { get; }

    /// <summary>The address comes first.</summary>
    public IReadOnlyList<BrokerSetting> Settings { get; }

    /// <summary>Checks what the operator has set for one target. Connects to nothing.</summary>
    /// <param name="ending">Of its variables, with the underscore; may be empty.</param>
    /// <param name="values">By the names of the settings.</param>
    /// <param name="region">Of the store.</param>
    /// <param name="refuse">Takes a setting, and what is wrong with it; never the value.</param>
    /// <returns>Null when it is switched off.</returns>
    public IEventTarget? Read(
        string ending, IReadOnlyDictionary<string, string> values, string region, Action<BrokerSetting, string> refuse)
    {
        ArgumentNullException.ThrowIfNull(ending);
        ArgumentNullException.ThrowIfNull(refuse);
        BrokerOptions options = new(values);

        // Variables of other products, which Cairn does not know, can look like a setting of a target without an address.
        if (options[Enable]?.ToLowerInvariant() is "off" or "false" || (options[Enable] ?? options[Settings[0].Name]) is null)
        {
            return null;
        }

        string id = ending.Length == 0 ? "_" : ending[1..];
        if (!EventWebhook.IsId(id))
        {
            refuse(Settings[0], $"a target name can have at most {EventWebhook.LongestId} characters: letters, digits, _ and -");
        }

        // Who names a certificate expects encryption, and must not get a connection in clear.
        bool lacksTls = Settings.Any(setting => setting.Name == "TLS") && !options.IsOn("TLS");
        foreach (BrokerSetting setting in Settings)
        {
            if (options[setting.Name] is not { } value ? setting.IsRequired : !setting.Accepts(value))
            {
                refuse(setting, "the value is missing or invalid");
            }
            else if (lacksTls && setting.Name == "TLS" && values.Keys.Any(name => name.Contains("CERT", StringComparison.Ordinal)))
            {
                refuse(setting, "TLS must be on because a certificate is configured");
            }
        }

        string[] secrets = [.. Settings.Where(setting => setting.IsSecret).Select(setting => options[setting.Name]).OfType<string>()];
        return new BrokerTarget($"{id.ToLowerInvariant()}:{Name}", () => _create(options), secrets, region);
    }
}

namespace Cairn.Brokers;

/// <summary>The rules for connection settings that event targets and Kafka sources share.</summary>
public static class BrokerRules
{
    public const string SaslMechanisms = "plain|sha256|sha512";
    public const string TlsRequired = "TLS must be on because a certificate is configured";

    public static bool IsSwitch(string text) => text.ToLowerInvariant() is "on" or "off" or "true" or "false";

    public static bool IsAddress(string text) =>
        !text.Any(letter => letter is '/' or '@' or ',' or '?' or '#' or ' ')
        && Uri.TryCreate("tcp://" + text, UriKind.Absolute, out Uri? address)
        && address.Port > 0;

    public static bool IsAddressList(string text) => text.Split(',', StringSplitOptions.TrimEntries).All(IsAddress);

    /// <summary>An operator who configures a certificate expects an encrypted connection.</summary>
    public static bool LacksTls(IReadOnlyDictionary<string, string> values) =>
        values.Keys.Any(name => name.Contains("CERT", StringComparison.Ordinal))
        && !new BrokerOptions(values).IsOn("TLS");
}

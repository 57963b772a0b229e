namespace Cairn.Tables.Topics;

/// <param name="Topic">The name of the topic.</param>
/// <param name="Settings">
/// The connection settings of a Kafka event target, by their short names such as BROKERS and SASL_PASSWORD.
/// Certificates and keys are PEM text instead of paths.
/// </param>
public sealed record TopicAddress(string Topic, IReadOnlyDictionary<string, string> Settings)
{
    public string Brokers => Settings.GetValueOrDefault("BROKERS", "");

    /// <summary>Omits the settings, which contain secrets.</summary>
    public override string ToString() => Topic;
}

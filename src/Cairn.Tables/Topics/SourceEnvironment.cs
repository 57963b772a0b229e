namespace Cairn.Tables.Topics;

/// <summary>The dependencies of Kafka sources.</summary>
/// <param name="OpenTopic">
/// Creates a reader without waiting for the brokers. It throws a TableException with Invalid for wrong settings, and
/// for a name that no Kafka topic can have.
/// </param>
/// <param name="Secrets">Protects the stored settings.</param>
public sealed record SourceEnvironment(Func<TopicAddress, ITopicReader> OpenTopic, ISourceSecrets Secrets)
{
    /// <summary>Says why sources cannot be used yet, or returns null if every node knows their format.</summary>
    public Func<CancellationToken, ValueTask<string?>> AllowAsync { get; init; } = static _ => default;
}

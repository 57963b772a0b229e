using Cairn.Objects.Events;

namespace Cairn.Brokers;

/// <summary>A kind of message broker or database that can receive events.</summary>
public sealed class BrokerKind
{
    public static readonly BrokerKind Amqp = new("amqp", static options => new AmqpLink(options));
    public static readonly BrokerKind Kafka = new("kafka", static options => new KafkaLink(options));
    public static readonly BrokerKind Nats = new("nats", static options => new NatsLink(options));
    public static readonly BrokerKind Redis = new("redis", static options => new RedisLink(options));
    public static readonly BrokerKind Postgres = new("postgresql", static options => new PostgresLink(options));

    private readonly Func<BrokerOptions, IBrokerLink> _create;

    private BrokerKind(string name, Func<BrokerOptions, IBrokerLink> create) => (Name, _create) = (name, create);

    /// <summary>The last part of the ARN of a target of this kind.</summary>
    public string Name { get; }

    /// <summary>Creates a target. It does not connect until it sends its first event.</summary>
    /// <param name="id">The name of the target in its ARN.</param>
    /// <param name="values">The target's settings by their short names, such as TOPIC.</param>
    /// <param name="secrets">The values that must not appear in error messages.</param>
    /// <param name="region">The region of the store.</param>
    public IEventTarget CreateTarget(string id, IReadOnlyDictionary<string, string> values, string[] secrets, string region) =>
        new BrokerTarget($"{id}:{Name}", () => _create(new BrokerOptions(values)), secrets, region);
}

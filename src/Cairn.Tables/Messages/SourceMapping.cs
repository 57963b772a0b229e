using System.Text.Json.Serialization;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Messages;

/// <summary>Says how the messages of a source become rows, in the words of the command line. See docs/tables/messages.md.</summary>
public sealed record SourceMapping
{
    public const string Json = "json";
    public const string Connect = "connect";
    public const string Debezium = "debezium";
    public const string Tombstone = "tombstone";

    /// <summary>The name of Kafka's key, as a field of the key and as a column.</summary>
    public const string KafkaKey = "kafka_key";

    private const int MaxTextLength = 256;

    public static IReadOnlyList<string> Formats { get; } = [Json, Connect, Debezium];

    /// <summary>The columns that <see cref="Metadata"/> fills.</summary>
    internal static IReadOnlyList<ColumnDeclaration> MetadataColumns { get; } =
        [new(KafkaKey, "string"), new("kafka_partition", "int"), new("kafka_offset", "long")];

    public string Format { get; init; } = Json;

    /// <summary>The fields that identify a row.</summary>
    public IReadOnlyList<string> Key { get; init; } = [];

    /// <summary>FIELD or FIELD:UNIT.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Time { get; init; }

    /// <summary>"tombstone" or FIELD=VALUE.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Delete { get; init; }

    /// <summary>Whether Kafka's key, partition and offset are stored.</summary>
    public bool Metadata { get; init; }

    /// <summary>It changes nothing.</summary>
    internal bool IsEmpty => this is { Format: Json, Key: [], Time: null, Delete: null, Metadata: false };

    internal bool Deletes => Delete is not null || Format == Debezium;

    /// <summary>Every row must supply its key.</summary>
    internal bool IsKeyed => Deletes || Key.Count > 0;

    /// <summary>Kafka's key identifies a row, because a tombstone has nothing else.</summary>
    internal bool HasTombstones => Delete == Tombstone || Format == Debezium;

    internal string? TimeField => Time?.LastIndexOf(':') is >= 0 and var colon ? Time[..colon] : Time;

    /// <summary>The length of the time's unit, or null if it has none.</summary>
    internal decimal? UnitMicroseconds => Time?[TimeField!.Length..] switch
    {
        ":s" => TimeSpan.MicrosecondsPerSecond,
        ":ms" => TimeSpan.MicrosecondsPerMillisecond,
        ":us" => 1,
        ":ns" => 0.001m,
        _ => null,
    };

    internal (string Field, string Value)? DeleteCondition => Delete?.Split('=', 2) is [var name, var value] ? (name, value) : null;

    /// <exception cref="TableException">Invalid.</exception>
    internal void Check()
    {
        string? problem = this switch
        {
            _ when Format.ToLowerInvariant() is "avro" or "protobuf" =>
                "Avro and Protobuf are not supported. Have the producer write JSON, and use the format json, connect or debezium.",
            _ when !Formats.Contains(Format) => "The format must be json, connect or debezium.",
            _ when Key.Concat([Time ?? "-", Delete ?? "-"]).Any(text => text is not { Length: > 0 and <= MaxTextLength }) =>
                $"The options key, time and delete must have 1 to {MaxTextLength} characters.",
            _ when Key.Count > KeyColumns.MaxCount || Key.Distinct().Count() < Key.Count =>
                $"The key can have up to {KeyColumns.MaxCount} fields, which must all differ.",
            _ when TimeField == "" || (TimeField != Time && UnitMicroseconds is null) =>
                "The time must be FIELD or FIELD:UNIT, with the unit s, ms, us or ns. A field whose name has a colon needs a unit.",
            _ when Delete is not (null or Tombstone) && DeleteCondition is not { Field.Length: > 0 } =>
                "The option delete must be tombstone, or FIELD=VALUE such as __deleted=true.",
            _ => null,
        };
        if (problem is not null)
        {
            throw TableException.Invalid(problem);
        }
    }
}

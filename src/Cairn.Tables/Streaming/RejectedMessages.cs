using System.Security.Cryptography;
using System.Text;
using Cairn.Tables.Catalog;
using Cairn.Tables.Core;
using Cairn.Tables.Messages;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;
using Cairn.Tables.Topics;
using Cairn.Tables.Writing;

namespace Cairn.Tables.Streaming;

/// <summary>Keeps the messages that cannot become rows in a table of their own.</summary>
/// <remarks>
/// Invariant: a message is durable here before the source's offset passes it. Its ID is derived from the message and
/// the table has unique IDs, so a second attempt replaces the first.
/// </remarks>
internal sealed class RejectedMessages(TableCore core, TableWrites writes)
{
    // Escaping can make a text six times as long, and a row holds a part of both the key and the value.
    private const int PartBytes = 128 << 10;
    private const int BatchBytes = 4 << 20;
    private const int MaxReasonLength = 1000;
    private const string Suffix = "_rejected";

    // With the suffix, this is the longest name of a table.
    private const int MaxStemLength = 55;

    private static readonly ColumnDeclaration[] Columns =
    [
        new("source", "string"), new("topic", "string"), new("kafka_partition", "int"), new("kafka_offset", "long"),
        new("reason", "string"), new("message", "string"), new("message_key", "string"), new("encoding", "string"),
        new("part", "int"), new("parts", "int"),
    ];

    /// <summary>The name follows the table's present name, so that the same policies tend to cover both.</summary>
    public static string NameFor(TableName table)
    {
        string stem = table.Table;
        if (stem.Length > MaxStemLength)
        {
            string hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(stem)), 0, 4);
            stem = stem[..(MaxStemLength - hash.Length)] + hash;
        }

        return TableName.Of(table.Namespace, stem + Suffix).ToString();
    }

    public static bool AreKeptIn(TableOutline table) =>
        table is { Settings.HasUniqueIds: true, IsExact: false, Offsets.Count: 0 }
        && table.Name.Table.EndsWith(Suffix, StringComparison.Ordinal)
        && table.Shape.Find("kafka_offset") is not null;

    /// <exception cref="TableException">Exists: the name belongs to a table with another purpose.</exception>
    public async Task EnsureTableAsync(TableName target, CancellationToken cancellationToken)
    {
        string name = NameFor(target);

        // A restore rolls tables back one by one. It would lose what the source rejects again in between.
        TableSettings settings = new() { HasUniqueIds = true, IsBackupEnabled = false };
        (TableState table, _) =
            await core.EnsureTableAsync(TableName.Parse(name), settings, Columns, cancellationToken);
        if (!AreKeptIn(table.Outline))
        {
            throw new TableException(
                TableError.Exists,
                $"Rejected messages need the name {name}, but another table has it. Rename that table.");
        }
    }

    public async Task KeepAsync(
        SourceDefinition source, TableName target, LanePosition position,
        IEnumerable<(TopicMessage Message, string Reason)> rejected, CancellationToken cancellationToken)
    {
        await EnsureTableAsync(target, cancellationToken);
        List<RowInput> batch = [];
        long sizeBytes = 0;
        foreach (RowInput row in rejected.SelectMany(each => ToRows(source, position, each.Message, each.Reason)))
        {
            if (batch.Count == TableLimits.BatchRows || sizeBytes >= BatchBytes)
            {
                await WriteAsync(NameFor(target), batch, cancellationToken);
                batch = [];
                sizeBytes = 0;
            }

            batch.Add(row);
            sizeBytes += row.Payload.Length;
        }

        await WriteAsync(NameFor(target), batch, cancellationToken);
    }

    private static IEnumerable<RowInput> ToRows(
        SourceDefinition source, LanePosition position, TopicMessage message, string reason)
    {
        bool isText = MessageKey.IsText(message.Value) && MessageKey.IsText(message.Key);
        List<ReadOnlyMemory<byte>> values = Split(message.Value, isText);
        List<ReadOnlyMemory<byte>> keys = Split(message.Key, isText);
        int parts = Math.Max(1, Math.Max(values.Count, keys.Count));

        // The value is included because a topic without an ID can be recreated, and then reuses its offsets.
        string place = $"{source.TableId} {position.Last.Lane} {position.Offset.TopicId} {message.Offset}";
        byte[] hash = HMACSHA256.HashData(Encoding.UTF8.GetBytes(place), message.Value ?? []);
        for (int index = 0; index < parts; index++)
        {
            yield return new RowInput($"{Convert.ToHexStringLower(hash, 0, 16)}-{index + 1}", null, JsonText.Encode(new
            {
                Source = source.Name,
                source.Topic,
                KafkaPartition = position.Partition,
                KafkaOffset = message.Offset,
                Reason = reason[..Math.Min(reason.Length, MaxReasonLength)],
                Message = index < values.Count ? Show(values[index].Span, isText) : null,
                MessageKey = index < keys.Count ? Show(keys[index].Span, isText) : null,
                Encoding = isText ? "utf-8" : "base64",
                Part = index + 1,
                Parts = parts,
            }));
        }
    }

    private static string Show(ReadOnlySpan<byte> part, bool isText) =>
        isText ? Encoding.UTF8.GetString(part) : Convert.ToBase64String(part);

    /// <summary>Never splits a character, or a group of three bytes that Base64 encodes together.</summary>
    private static List<ReadOnlyMemory<byte>> Split(byte[]? bytes, bool isText)
    {
        if (bytes is null)
        {
            return [];
        }

        List<ReadOnlyMemory<byte>> parts = [];
        ReadOnlyMemory<byte> rest = bytes;
        while (rest.Length > PartBytes)
        {
            int end = isText
                ? rest.Span[..(PartBytes + 1)].LastIndexOfAnyExceptInRange((byte)0x80, (byte)0xBF)
                : PartBytes - (PartBytes % 3);
            parts.Add(rest[..end]);
            rest = rest[end..];
        }

        parts.Add(rest);
        return parts;
    }

    private async Task WriteAsync(string table, List<RowInput> rows, CancellationToken cancellationToken)
    {
        if ((await writes.WriteAsync(table, rows, producer: null, cancellationToken)).Refused is [var first, ..])
        {
            throw TableException.Invalid($"The table {table} does not accept rejected messages. Rename it, so that "
                + $"the source creates a new one. {first.Message}");
        }
    }
}

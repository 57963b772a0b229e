using System.Buffers;
using System.Globalization;
using System.Text.Json;
using Cairn.Tables.Catalog;
using Cairn.Tables.Log;
using Cairn.Tables.Messages;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;
using Cairn.Tables.Topics;
using Cairn.Tables.Writing;

namespace Cairn.Tables.Streaming;

/// <summary>A few messages of a topic, which are converted as a source would convert them. Nothing is stored.</summary>
internal sealed class SourceSample(SourceParts parts, List<(int Partition, TopicMessage Message)> messages)
{
    private const int MaxMessages = LoadPreview.ShownRows;
    private const int MaxPartitions = 8;
    private const int FetchBytes = 256 << 10;

    // The first fetch has to connect. It returns as soon as it has messages.
    private static readonly TimeSpan FetchWait = TimeSpan.FromSeconds(3);

    public IEnumerable<TopicMessage> Messages => messages.Select(each => each.Message);

    /// <summary>Reads the messages at some offsets. If there are none, it reads the newest ones.</summary>
    public static async Task<SourceSample> ReadAsync(
        SourceParts parts, ITopicReader reader, TopicDescription topic, IReadOnlyList<long> starts, CancellationToken cancellationToken)
    {
        Dictionary<int, long> Choose(Func<int, OffsetRange, long> findStart) => topic.Partitions.Index()
            .Where(each => each.Item is { } range && Math.Max(range.First, findStart(each.Index, range)) < range.End)
            .Take(MaxPartitions)
            .ToDictionary(each => each.Index, each => Math.Max(each.Item!.First, findStart(each.Index, each.Item)));
        Dictionary<int, long> offsets = Choose((partition, _) => starts.ElementAtOrDefault(partition));
        offsets = offsets.Count > 0 ? offsets : Choose((_, range) => range.End - MaxMessages);
        IReadOnlyList<MessageRun> runs =
            offsets.Count == 0 ? [] : await reader.FetchAsync(offsets, FetchBytes, FetchWait, cancellationToken);
        return new(parts, [.. runs.OrderBy(run => run.Partition)
            .SelectMany(run => run.Messages.Select(message => (run.Partition, message)))
            .Take(MaxMessages)]);
    }

    /// <param name="source">Has the mapping.</param>
    /// <param name="table">The table with the columns of its log.</param>
    /// <param name="stored">Its state, or null if it does not exist.</param>
    public SourcePreview Convert(SourceDefinition source, TableOutline table, TableState? stored)
    {
        for (int attempt = 1; ; attempt++)
        {
            MessageRows rows = new(table, source.Mapping, source.ConvertsValues);
            int taken = messages.TakeWhile(each => rows.TryAdd(each.Partition, each.Message)).Count();
            (RowBatch Batch, WriteReceipt Receipt) filled;
            do
            {
                SerialNumbers? serials = stored is null ? null : new(stored.Metadata);
                filled = parts.Writes.Fill(table, rows, serials, new(parts.Writes.MaxColumns));
            }
            while (!rows.TryReject(filled.Receipt.Refused));

            TableOutline next = Extend(table, filled.Batch);
            if (ReferenceEquals(next, table) || attempt == SourceWriter.MaxExtensions)
            {
                return new(
                    [.. table.Shape.Columns.Select(column => new ColumnDeclaration(column.Name, column.Type))],
                    [.. List(table, rows, filled.Batch, filled.Receipt, taken)]);
            }

            table = next;
        }
    }

    private static string?[] ReadValues(TableOutline table, ReadOnlyMemory<byte> line)
    {
        ArrayBufferWriter<byte> shaped = new();
        if (!table.IsExact)
        {
            table.Shape.Write(line.Span, shaped);
        }

        JsonElement row = JsonElement.Parse(table.IsExact ? line.Span : shaped.WrittenSpan);
        return [.. table.Shape.Columns.Select(column =>
            row.TryGetProperty(table.IsExact ? $"{column.Id}" : column.Name, out JsonElement value) ? Show(value, column) : null)];
    }

    private static string? Show(JsonElement value, Column column) => (value.ValueKind, column.Type) switch
    {
        (JsonValueKind.Null, _) => null,
        (_, "timestamptz") => TimeText.Format(TimeText.FromMicroseconds(value.GetInt64())!.Value),
        (_, "timestamp") => TimeText.Format(TimeText.FromMicroseconds(value.GetInt64())!.Value).TrimEnd('Z'),
        (_, "date") => DateTime.UnixEpoch.AddDays(value.GetInt32()).ToString("yyyy-MM-dd", CultureInfo.InvariantCulture),
        _ => LoadPreview.Show(value),
    };

    /// <summary>Makes in memory the change that the writer would commit before these rows.</summary>
    private TableOutline Extend(TableOutline table, RowBatch batch)
    {
        if (batch.SettleNames())
        {
            return table with { Spellings = batch.Names.MergeInto(table.Spellings, batch.Kinds.ContainsKey)! };
        }

        IReadOnlyList<Column> present = table.Shape.Columns;
        int lastId = present.Max(column => column.Id);
        IReadOnlyList<Column> columns = table.IsExact ? present
            : SourceWriter.ChooseDeclared(parts, table, batch) is [_, ..] declared ? SchemaPlan.Declare(present, lastId, declared)
            : SchemaPlan.Extend(present, lastId, [LogObject.Hold("", batch, 0)], () => table.Settings);
        return columns.Count == present.Count ? table : table with { Shape = new RowShape(columns) };
    }

    private IEnumerable<SourcePreview.Row> List(TableOutline table, MessageRows rows, RowBatch batch, WriteReceipt receipt, int taken)
    {
        Dictionary<long, string> misfits = receipt.Misfits.ToDictionary(misfit => misfit.Index, misfit => misfit.Message);
        var written = Enumerable.Range(0, rows.Count).Where(row => !rows.Rejected.ContainsKey(rows.FindMessage(row)))
            .Zip(GzipLines.Split(batch.Lines), (row, line) => (Row: row, Line: line))
            .ToLookup(each => rows.FindMessage(each.Row));
        return messages.Take(taken).SelectMany((each, index) => rows.Rejected.TryGetValue(index, out string? reason)
            ? [new SourcePreview.Row(each.Partition, each.Message.Offset, "reject", [], reason)]
            : written[index].Select(change => new SourcePreview.Row(
                each.Partition, each.Message.Offset, rows[change.Row].IsDeletion ? "delete" : "write", ReadValues(table, change.Line),
                misfits.GetValueOrDefault(change.Row)))).Take(MaxMessages);
    }
}

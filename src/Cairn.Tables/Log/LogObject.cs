using System.Buffers;
using Cairn.Tables.Catalog;
using Cairn.Tables.Iceberg;
using Cairn.Tables.Rows;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Log;

/// <summary>The rows of one group commit: a header and JSON lines, compressed with gzip. See docs/formats/tables.md.</summary>
public sealed class LogObject
{
    private readonly byte[]? _content;
    private readonly ReadOnlyMemory<byte> _held;
    private volatile Tuple<string, bool>? _misfits;
    private volatile Tuple<int, LogObject>? _renamed;

    private LogObject(string key, LogHeader header, byte[]? content, ReadOnlyMemory<byte> held = default) =>
        (Identity, Header, _content, _held) = (key, header, content, held);

    /// <summary>No other rows ever have it.</summary>
    public string Identity { get; }

    /// <summary>Microseconds since 1970.</summary>
    public long Written => Header.Written;

    public int Rows => Header.Rows;

    /// <summary>The day of all rows, counted from 1970; null if they lie on several.</summary>
    public int? Day => TimeText.ToDay(Header.Oldest) is var day && day == TimeText.ToDay(Header.Newest) ? day : null;

    /// <summary>True if it is known that the rows are sorted by their timestamps.</summary>
    public bool IsInTimeOrder { get; private init; }

    /// <summary>The keys of its rows are the field IDs of their columns, and not the names.</summary>
    public bool HasFieldIds => Header.Format is LogHeader.ExactFormat or LogHeader.ExactSourceFormat or LogHeader.ExactDeletingFormat;

    internal LogHeader Header { get; }

    internal byte[] Content => _content ?? throw new InvalidOperationException("These rows are not meant to be written to the store.");

    /// <summary>Passes each row to the callback as a JSON object in the shape of the columns.</summary>
    public void ForEachRow(RowShape shape, Action<ReadOnlyMemory<byte>> take)
    {
        bool fits = shape.FitsAsItIs(Header.Kinds);
        ArrayBufferWriter<byte> shaped = new();
        foreach (ReadOnlyMemory<byte> line in GzipLines.Split(ReadLines()))
        {
            if (!fits)
            {
                shaped.ResetWrittenCount();
                shape.Write(line.Span, shaped);
            }

            take(fits ? line : shaped.WrittenMemory);
        }
    }

    /// <summary>Writes the rows as JSON lines in the shape of the columns.</summary>
    public void WriteTo(Stream output, RowShape shape)
    {
        if (shape.FitsAsItIs(Header.Kinds))
        {
            output.Write(ReadLines().Span);
            return;
        }

        ForEachRow(shape, row =>
        {
            output.Write(row.Span);
            output.WriteByte((byte)'\n');
        });
    }

    internal static LogObject Encode(string key, IReadOnlyList<RowBatch> batches, long written, TableOutline? table)
    {
        LogHeader header = Describe(batches, written, table?.SchemaId) with { Version = table?.Version };
        return new LogObject(key, header, GzipLines.Pack(JsonText.Encode(header), batches.Select(batch => batch.Lines)));
    }

    /// <summary>Encodes the rows of a Kafka source together with their offset. The batch may be empty.</summary>
    internal static byte[] EncodeWithOffset(RowBatch batch, PartitionOffset offset, long written, int schema)
    {
        LogHeader header = Describe([batch], written, schema) with
        {
            Format = (batch.IsExact, batch.Deletions) switch
            {
                (false, 0) => LogHeader.SourceFormat,
                (true, 0) => LogHeader.ExactSourceFormat,
                (false, _) => LogHeader.DeletingFormat,
                (true, _) => LogHeader.ExactDeletingFormat,
            },
            Deletions = batch.Deletions,
            Offset = offset,
        };
        header = batch.Rows == batch.Deletions ? header with { Oldest = written, Newest = written } : header;
        return GzipLines.Pack(JsonText.Encode(header), batch.Rows == 0 ? [] : [batch.Lines]);
    }

    /// <summary>For rows that go straight to a worker. They stay in the batch's buffer.</summary>
    internal static LogObject Hold(string key, RowBatch batch, int schema) =>
        new(key, Describe([batch], 0, schema), null, batch.Lines) { IsInTimeOrder = batch.IsInTimeOrder };

    /// <exception cref="TableException">Damaged.</exception>
    internal static LogObject Decode(string key, byte[] content)
    {
        (ReadOnlyMemory<byte> first, ReadOnlyMemory<byte> lines) = GzipLines.Unpack(content, Name(key));
        LogHeader header = JsonText.Decode<LogHeader>(first.Span, Name(key));
        return header.Format is < LogHeader.CurrentFormat or > LogHeader.ExactDeletingFormat
            ? throw new TableException(TableError.Damaged, $"A newer version of Cairn wrote {key}. Upgrade this node.")
            : header.SizeBytes == lines.Length ? new LogObject(key, header, content) : throw GzipLines.Damaged(Name(key));
    }

    /// <summary>The same rows under the names that their columns have in this version of the table.</summary>
    internal LogObject NamedAsIn(TableMetadata table)
    {
        if (Header.Schema is not { } schema || schema == table.SchemaId)
        {
            return this;
        }

        if (HasFieldIds)
        {
            // Such rows were written during the restore. They count as earlier, so the restore has undone them.
            return IsNarrowedByRestore(schema, table) ? new(Identity, Header with { Rows = 0, Deletions = 0 }, null) : this;
        }

        if (_renamed is not { } known || known.Item1 != table.SchemaId)
        {
            Dictionary<string, string> renames = ColumnRenames.Since(schema, table);
            _renamed = known = Tuple.Create(table.SchemaId, Header.Kinds.Keys.Any(renames.ContainsKey) ? Rename() : this);

            LogObject Rename()
            {
                (ReadOnlyMemory<byte> lines, var kinds) = ColumnRenames.Apply(renames, ReadLines(), Header.Kinds);
                LogHeader header = Header with { SizeBytes = lines.Length, Kinds = kinds, Schema = table.SchemaId };
                return new LogObject(Identity, header, GzipLines.Pack(JsonText.Encode(header), [lines]));
            }
        }

        return known.Item2;
    }

    /// <summary>Whether a value would go to the column _rest. The answer for the last shape is remembered.</summary>
    internal bool HasMisfits(RowShape shape)
    {
        if (_misfits is not { } known || known.Item1 != shape.Signature)
        {
            ArrayBufferWriter<byte> unused = new();
            _misfits = known = Tuple.Create(shape.Signature, !shape.FitsAsItIs(Header.Kinds) && GzipLines.Split(ReadLines()).Any(line =>
            {
                unused.ResetWrittenCount();
                return shape.Write(line.Span, unused);
            }));
        }

        return known.Item2;
    }

    /// <summary>Only a restore makes a column narrower or NOT NULL, and it flushes the log first.</summary>
    private static bool IsNarrowedByRestore(int schema, TableMetadata table)
    {
        Dictionary<int, Column> written =
            table.Schemas.GetValueOrDefault(schema, table.Columns).ToDictionary(column => column.Id);
        return table.Columns.Any(column => written.TryGetValue(column.Id, out Column? then)
            ? (column.IsRequired && !then.IsRequired)
                || (column.Type != then.Type && ColumnTypes.CanWiden(column.Type, then.Type))
            : column.IsRequired);
    }

    private static LogHeader Describe(IReadOnlyList<RowBatch> batches, long written, int? schema)
    {
        Dictionary<string, ValueKinds> kinds = [];
        foreach ((string name, ValueKinds seen) in batches.SelectMany(batch => batch.Kinds))
        {
            kinds[name] = kinds.GetValueOrDefault(name) | seen;
        }

        return new LogHeader(
            batches[0].IsExact ? LogHeader.ExactFormat : LogHeader.CurrentFormat,
            batches.Sum(batch => batch.Rows), batches.Sum(batch => batch.Lines.Length), written,
            batches.Min(batch => batch.Oldest), batches.Max(batch => batch.Newest), kinds, schema);
    }

    private static string Name(string key) => $"The log object {key}";

    private ReadOnlyMemory<byte> ReadLines() => _content is null ? _held : GzipLines.Unpack(_content, Name(Identity)).Lines;
}

using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Cairn.Tables.Catalog;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Rows;

/// <summary>Checks rows and collects them as lines of the log.</summary>
/// <remarks>Invariant: every line is valid JSON in valid UTF-8. The worker could not read any other, and the log would be stuck.</remarks>
internal sealed class RowBatch(TableOutline table, RowIds ids, ArrayBufferWriter<byte>? buffer = null)
{
    // The id's key, the timestamp with its key, and the end of the line.
    private const int FrameBytes = 48;

    // An id of only these needs no escapes. Any other is ASCII once it is escaped.
    private static readonly SearchValues<char> PlainIdCharacters =
        SearchValues.Create("-_0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

    private readonly ArrayBufferWriter<byte> _lines = buffer ?? new();
    private readonly List<(PayloadKey Key, ValueKinds Kind)> _newKinds = [];
    private PayloadKeys? _keys;
    private JsonMembers? _members;

    public ReadOnlyMemory<byte> Lines => _lines.WrittenMemory;

    public Dictionary<string, ValueKinds> Kinds { get; } = [];

    public KeyNames Names { get; init; } = new(table);

    /// <inheritdoc cref="PayloadKeys.Declared"/>
    public IEnumerable<ColumnDeclaration> Declared => _keys?.Declared ?? [];

    public bool HasUniqueIds => table.Settings.HasUniqueIds;

    public bool IsExact => table.IsExact;

    /// <summary>Supplies the values of SERIAL columns. A table with such a column needs it.</summary>
    public SerialNumbers? Serials { get; init; }

    /// <summary>Refuses single rows that would make the table too wide. Null if the caller checks the width.</summary>
    public ColumnBudget? Budget { get; init; }

    /// <summary>The number of lines, which includes the deletions.</summary>
    public int Rows { get; private set; }

    public int Deletions { get; private set; }

    /// <summary>The columns that a flush of the rows would add to the table.</summary>
    public List<string> NewColumns { get; } = [];

    public long Cells => (long)Rows * (table.ColumnCount + NewColumns.Count);

    public long Oldest { get; private set; } = long.MaxValue;

    public long Newest { get; private set; } = long.MinValue;

    /// <summary>No row has an earlier timestamp than the row before.</summary>
    public bool IsInTimeOrder { get; private set; } = true;

    /// <summary>The payloads are only checked, as parts of rows, so they may lack NOT NULL columns.</summary>
    public bool IsPartial { get; init; }

    /// <summary>Returns whether the rows are still meant for the table in a later state.</summary>
    /// <remarks>Once the horizon has passed the rows, a statement may have used their SERIAL numbers.</remarks>
    public bool Fits([NotNullWhen(true)] TableOutline? later) =>
        later?.IsCalled(table.Name) == true
        && (Serials is null || later.Horizon <= table.Version)
        && (IsExact ? later.Shape.Signature == table.Shape.Signature : Names.MergeInto(later.Spellings, Kinds.ContainsKey) is not null);

    /// <summary>The name under which the rows were sent.</summary>
    public TableName TableName => table.Name;

    /// <summary>Adds a row, or nothing if it is refused.</summary>
    /// <returns>The row's id, and a sentence if one of its values goes to the column _rest.</returns>
    /// <exception cref="TableException">Invalid: the row is refused.</exception>
    public (string Id, string? Misfit) Add(RowInput row, DateTimeOffset now)
    {
        if (row.IsDeletion)
        {
            return (AddDeletion(row, now), null);
        }

        if (IsExact)
        {
            return (AddExact(ReadExact(row), now), null);
        }

        int additions = Names.Additions;
        try
        {
            return AddPayload(row, now);
        }
        catch (TableException)
        {
            _keys?.Undo(additions);
            throw;
        }
    }

    /// <summary>Ends the batch. If this returns true, the additions of its names must be committed before its lines are stored.</summary>
    public bool SettleNames()
    {
        if (Names.Additions > 0)
        {
            Names.KeepCreators(NewColumns.Concat(Declared.Select(column => column.Name)).ToHashSet().Contains);
        }

        return Names.Additions > 0;
    }

    /// <summary>Checks a row for an exact table, without adding it.</summary>
    public ExactRow ReadExact(RowInput row)
    {
        CheckSize(row.Payload.Length);
        try
        {
            ExactRow exact = new(table, row, ReadMembers(row));
            if (!IsPartial && !row.IsDeletion)
            {
                exact.DemandComplete();
            }

            return exact;
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException)
        {
            throw NoJson(failure);
        }
    }

    private static void CheckSize(int sizeBytes)
    {
        if (sizeBytes > TableLimits.RowBytes)
        {
            throw TableException.Invalid($"A row must not exceed {TableLimits.RowBytes >> 20} MiB. Store large values as S3 objects.");
        }
    }

    private static int Put(ReadOnlySpan<byte> text, Span<byte> line)
    {
        text.CopyTo(line);
        return text.Length;
    }

    /// <summary>Reads a value strictly. Decoding its escapes finds halves of surrogate pairs, which are no text.</summary>
    private static void CheckValue(ReadOnlySpan<byte> value)
    {
        for (Utf8JsonReader reader = new(value); reader.Read();)
        {
            if (reader.ValueIsEscaped)
            {
                reader.GetString();
            }
        }
    }

    /// <summary>An object or a list becomes a text without white space. Its numbers keep every digit, as no parser sees them.</summary>
    private static int PutChecked(ReadOnlySpan<byte> value, bool isChecked, Span<byte> text)
    {
        if (!isChecked)
        {
            CheckValue(value);
        }

        if (value[0] == '"')
        {
            return Put(value, text);
        }

        (int length, bool isQuoted, bool isEscaped) = (1, false, false);
        foreach (byte next in value)
        {
            if (next is (byte)'"' or (byte)'\\')
            {
                text[length++] = (byte)'\\';
            }

            if (isQuoted || next > ' ')
            {
                text[length++] = next;
            }

            (isQuoted, isEscaped) = (isQuoted ^ (next == '"' && !isEscaped), next == '\\' && !isEscaped);
        }

        text[0] = text[length++] = (byte)'"';
        return length;
    }

    private static TableException NoObject() =>
        TableException.Invalid("The payload must be a JSON object in UTF-8, such as {\"temperature\": 21.5}.");

    private static TableException NoJson(Exception failure) =>
        TableException.Invalid($"The payload is not valid JSON: {failure.Message}");

    private static string EscapeId(string id) => id.AsSpan().ContainsAnyExcept(PlainIdCharacters) ? JsonEncodedText.Encode(id).Value : id;

    private string TakeId(RowInput row, DateTimeOffset now) => ids.Take(row.Id, table.Settings, now) is var id && table.Shape.FitsId(id)
        ? id
        : throw TableException.Invalid($"Every row of this table needs an ID of type {table.Shape.IdType}, in its canonical form.");

    private (string Id, string? Misfit) AddPayload(RowInput row, DateTimeOffset now)
    {
        CheckSize(row.Payload.Length);
        string id = TakeId(row, now);
        long time = TimeText.ToMicroseconds(row.Timestamp ?? now);
        (int length, string? misfit, PayloadKey? surplus) = WriteLine(row, id, time);
        CheckSize(length);
        if (misfit is not null && table.Settings.RejectsMisfits)
        {
            throw TableException.Invalid($"{misfit}. Send a value of that type.");
        }

        if (_newKinds.Count > 0)
        {
            Budget?.Take(table, _newKinds.Where(each => each.Key is { Column: null, LacksRoom: false }).Select(each => each.Key.Name));
        }

        _lines.Advance(length);
        foreach ((PayloadKey key, ValueKinds kind) in _newKinds)
        {
            key.Kinds |= kind;
            CollectionsMarshal.GetValueRefOrAddDefault(Kinds, key.Name, out bool isKnown) |= kind;
            if (!isKnown && key is { Column: null, LacksRoom: false })
            {
                NewColumns.Add(key.Name);
            }
        }

        IsInTimeOrder &= time >= Newest;
        (Rows, Oldest, Newest) = (Rows + 1, Math.Min(Oldest, time), Math.Max(Newest, time));
        misfit ??= surplus is null ? null : $"The table has reached auto_columns, and adds no column for the value of {surplus.Name}";
        return (id, misfit is null ? null : $"{misfit}, so it is stored in the column {FixedColumns.Rest}.");
    }

    private string AddDeletion(RowInput row, DateTimeOffset now)
    {
        if (!HasUniqueIds || (!IsExact && string.IsNullOrEmpty(row.Id)))
        {
            throw TableException.Invalid("A message can delete a row only by its primary key.");
        }

        string id = IsExact ? "" : TakeId(row, now);
        string key = IsExact ? ReadExact(row).WriteKey() : $"\"id\":\"{EscapeId(id)}\"";
        Encoding.UTF8.GetBytes($"{{\"{RowShape.DeletedField}\":1,{key}}}\n", _lines);
        (Rows, Deletions) = (Rows + 1, Deletions + 1);
        return id;
    }

    private string AddExact(ExactRow row, DateTimeOffset now)
    {
        string line = row.Complete(ids, Serials, now);
        CheckSize(Encoding.UTF8.GetByteCount(line));
        Encoding.UTF8.GetBytes(line, _lines);
        Rows++;
        Oldest = TimeText.ToMicroseconds(now);
        Newest = Oldest;
        return row.Id;
    }

    /// <summary>Writes a line behind the others. It does not count before the buffer is advanced.</summary>
    /// <returns>Also the first key for which the table has no room.</returns>
    private (int Length, string? Misfit, PayloadKey? Surplus) WriteLine(RowInput row, string id, long time)
    {
        _newKinds.Clear();
        (string? misfit, PayloadKey? surplus) = (null, null);
        ReadOnlySpan<byte> payload = row.Payload.Span;
        string idText = EscapeId(id);
        bool unquotes = row.Unquotes && !table.Settings.RejectsMisfits;
        try
        {
            JsonMembers members = ReadMembers(row);
            PayloadKeys keys = _keys ??= new(table, Names);
            Span<byte> line = _lines.GetSpan(FrameBytes + idText.Length + keys.Read(row, members) + (2 * payload.Length));
            int length = Put("{\"id\":\""u8, line);
            length += Encoding.ASCII.GetBytes(idText, line[length..]);
            length += Put("\",\"timestamp\":"u8, line[length..]);
            time.TryFormat(line[length..], out int digits, provider: CultureInfo.InvariantCulture);
            length += digits;
            (int place, int required, int room) = (0, 0, table.Settings.MaxAutoColumns - table.ColumnCount - NewColumns.Count);
            foreach (ref readonly JsonMember member in members.Items)
            {
                (PayloadKey key, ValueKinds kind) = (keys[place++], member.Kind);
                if (kind == ValueKinds.None)
                {
                    continue;
                }

                int start = length + Put(key.Start, line[length..]);
                ReadOnlySpan<byte> value = member.ValueIn(payload);
                kind = unquotes && kind == ValueKinds.Text ? key.Unquote(ref value) : kind;
                length = start + (member.IsPlain ? Put(value, line[start..]) : PutChecked(value, member.IsChecked, line[start..]));
                misfit ??= key.FindMisfit(kind, line[start..length]);
                required += key.Column is { IsRequired: true } && key.FindMisfit(kind, line[start..length]) is null ? 1 : 0;
                if ((key.Kinds & kind) == 0)
                {
                    key.LacksRoom = key is { Column: null, Kinds: ValueKinds.None } ? room-- <= 0 : key.LacksRoom;
                    _newKinds.Add((key, kind));
                }

                surplus ??= key.LacksRoom ? key : null;
            }

            if (!IsPartial && required < table.Shape.Required.Length)
            {
                // The columns are not named, because a writer may lack the permission to read the table.
                throw TableException.Invalid("The payload needs a valid value for each NOT NULL column. DESCRIBE lists these columns.");
            }

            return (length + Put("}\n"u8, line[length..]), misfit, surplus);
        }
        catch (Exception failure) when (failure is JsonException or InvalidOperationException)
        {
            throw NoJson(failure);
        }
    }

    private JsonMembers ReadMembers(RowInput row)
    {
        if (!Utf8.IsValid(row.Payload.Span))
        {
            throw NoObject();
        }

        return row.Members ?? ReadMembers(row.Payload.Span);
    }

    private JsonMembers ReadMembers(ReadOnlySpan<byte> payload)
    {
        _members ??= new();
        if (!_members.TryReadWhole(payload))
        {
            throw NoObject();
        }

        return _members;
    }
}

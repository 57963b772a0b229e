using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text.Json;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Rows;

/// <summary>The members of the JSON object that was read last. With them, a row of a file is parsed only once.</summary>
public sealed class JsonMembers
{
    // Beside its columns, a row of a file has an id and a timestamp.
    private const int MaxCount = TableLimits.Columns + 2;

    // The reader allows 64 levels, and the row is the first.
    private const int MaxValueDepth = 63;

    private readonly List<JsonMember> _items = [];

    public ReadOnlySpan<JsonMember> Items => CollectionsMarshal.AsSpan(_items);

    /// <summary>The object has more members than a row may have, and the last are left out.</summary>
    public bool IsCut { get; private set; }

    /// <summary>Moves the reader from the start of an object to its end.</summary>
    /// <returns>False: the reader's bytes end within the object.</returns>
    /// <exception cref="JsonException">It is not valid.</exception>
    public bool TryRead(ref Utf8JsonReader reader)
    {
        long origin = reader.TokenStartIndex;
        _items.Clear();
        IsCut = false;
        while (reader.Read())
        {
            if (reader.TokenType == JsonTokenType.EndObject)
            {
                return true;
            }

            (int keyStart, int keyLength) = ((int)(reader.TokenStartIndex - origin), reader.ValueSpan.Length + 2);
            if (!reader.Read())
            {
                return false;
            }

            (long start, ValueKinds kind) = (reader.TokenStartIndex, ColumnTypes.KindOf(ref reader));
            bool isNested = reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray;
            if (isNested && !reader.TrySkip())
            {
                return false;
            }

            IsCut = _items.Count == MaxCount;
            if (!IsCut)
            {
                bool isPlain = !isNested && !reader.ValueIsEscaped;
                _items.Add(new JsonMember(keyStart, keyLength, (int)(start - origin), (int)(reader.BytesConsumed - start), kind, isPlain));
            }
        }

        return false;
    }

    /// <summary>Reads an object as TryRead does, but faster. It must be strict JSON, and its keys must have no escapes.</summary>
    /// <param name="json">Begins with the object. Anything may follow.</param>
    /// <returns>The object's length. 0: it may be cut off, invalid or only unusual, and TryRead has to decide.</returns>
    /// <remarks>It is compiled fully at once. Otherwise the first loads would run it in the slow forms that collect a profile.</remarks>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public int TryScan(ReadOnlySpan<byte> json)
    {
        _items.Clear();
        IsCut = false;
        for (int next = 0; JsonScanner.At(json, next) == (next == 0 ? '{' : ',') && _items.Count < MaxCount;)
        {
            int key = JsonScanner.SkipSpaces(json, next + 1);
            int keyEnd = JsonScanner.At(json, key) == '"' ? JsonScanner.ScanText(json, key) : 0;
            int colon = JsonScanner.SkipSpaces(json, keyEnd);
            if (keyEnd == 0 || JsonScanner.At(json, colon) != ':')
            {
                return 0;
            }

            int start = JsonScanner.SkipSpaces(json, colon + 1);
            (int end, ValueKinds kind) = JsonScanner.ScanValue(json, start);
            if (end > 0)
            {
                _items.Add(new JsonMember(key, keyEnd - key, start, end - start, kind, isPlain: true));
            }
            else if ((end = TryAddOther(json, key, keyEnd, start)) == 0)
            {
                return 0;
            }

            next = JsonScanner.SkipSpaces(json, end);
            if (JsonScanner.At(json, next) == '}')
            {
                return next + 1;
            }
        }

        return 0;
    }

    public void RemoveAt(int index) => _items.RemoveAt(index);

    /// <summary>Reads a text that begins with an object and contains nothing else. False for another value.</summary>
    /// <exception cref="JsonException">It is not valid.</exception>
    internal bool TryReadWhole(ReadOnlySpan<byte> json)
    {
        if (TryScan(json) is > 0 and var length && length == json.Length)
        {
            return true;
        }

        // The last Read throws if anything follows the object.
        Utf8JsonReader reader = new(json);
        return reader.Read() && reader.TokenType == JsonTokenType.StartObject && TryRead(ref reader) && !reader.Read();
    }

    /// <summary>Leaves one value to the reader.</summary>
    /// <returns>The end of the value; 0 if it is cut off or invalid.</returns>
    private int TryAddOther(ReadOnlySpan<byte> json, int key, int keyEnd, int start)
    {
        Utf8JsonReader reader = new(json[start..], isFinalBlock: false, new JsonReaderState(new() { MaxDepth = MaxValueDepth }));
        try
        {
            if (!reader.Read() || reader.TokenStartIndex > 0)
            {
                return 0;
            }

            ValueKinds kind = ColumnTypes.KindOf(ref reader);
            bool isNested = reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray;
            if (isNested && !reader.TrySkip())
            {
                return 0;
            }

            int length = (int)reader.BytesConsumed;
            _items.Add(new JsonMember(key, keyEnd - key, start, length, kind, !isNested && !reader.ValueIsEscaped)
            {
                IsChecked = isNested && !json.Slice(start, length).Contains((byte)'\\'),
            });
            return start + length;
        }
        catch (JsonException)
        {
            // TryRead meets the same fault, and knows its place in the file.
            return 0;
        }
    }
}

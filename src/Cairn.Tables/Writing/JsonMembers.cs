using System.Runtime.InteropServices;
using System.Text.Json;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Writing;

/// <summary>The members of the JSON object that was read last. With them, a row of a file is parsed only once.</summary>
public sealed class JsonMembers
{
    // Beside its columns, a row of a file has an id and a timestamp.
    private const int MaxCount = TableLimits.Columns + 2;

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

    public void RemoveAt(int index) => _items.RemoveAt(index);
}

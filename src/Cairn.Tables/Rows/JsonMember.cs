using System.Text.Json;
using Cairn.Tables.Schemas;

namespace Cairn.Tables.Rows;

/// <summary>Where a key and its value lie in the text of their object. Texts include their quotes.</summary>
public readonly struct JsonMember
{
    private readonly int _keyStart;
    private readonly int _keyLength;
    private readonly int _start;
    private readonly int _length;

    internal JsonMember(int keyStart, int keyLength, int start, int length, ValueKinds kind, bool isPlain) =>
        (_keyStart, _keyLength, _start, _length, Kind, IsPlain) = (keyStart, keyLength, start, length, kind, isPlain);

    internal ValueKinds Kind { get; }

    /// <summary>The value is no object, no list, and no text with escapes.</summary>
    internal bool IsPlain { get; }

    /// <summary>The value is an object or a list that was read strictly and has no escapes, so it needs no second check.</summary>
    internal bool IsChecked { get; init; }

    public ReadOnlySpan<byte> KeyIn(ReadOnlySpan<byte> json) => json.Slice(_keyStart, _keyLength);

    public ReadOnlySpan<byte> ValueIn(ReadOnlySpan<byte> json) => json.Slice(_start, _length);

    /// <exception cref="InvalidOperationException">The key is no Unicode.</exception>
    public string DecodeKey(ReadOnlySpan<byte> json)
    {
        Utf8JsonReader key = new(KeyIn(json));
        key.Read();
        return key.GetString()!;
    }
}

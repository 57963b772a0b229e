using System.Text.Json;
using Cairn.Tables.Rows;

namespace Cairn.Import.Json;

/// <summary>Finds the objects in a stream of JSON: those of an array, or one after the other as in JSON lines.</summary>
/// <param name="input">The text.</param>
/// <param name="following">Its continuation, if it has one.</param>
internal sealed class JsonObjects(Stream input, Stream? following)
{
    private const int MaxObjectBytes = 64 << 20;

    private byte[] _buffer = new byte[256 << 10];
    private JsonReaderState _state = new(Lenient with { AllowMultipleValues = true });
    private int _start;
    private int _end;
    private long _line = 1;
    private bool _isAtEnd;
    private bool _isStrict = true;

    // The lines that the lenient reader has not seen.
    private long _strictLines;

    /// <summary>Files that people have edited have comments and commas at the end of lists.</summary>
    public static JsonReaderOptions Lenient => new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    /// <summary>Whether the last object stood alone, and not in an array.</summary>
    public bool IsTopLevel { get; private set; }

    /// <summary>Those of the last object.</summary>
    public JsonMembers Members { get; } = new();

    /// <summary>The next object, which is valid until the next call; null at the end.</summary>
    public async ValueTask<(long Line, ReadOnlyMemory<byte> Json)?> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            while (true)
            {
                if (((IsTopLevel && _isStrict ? TryReadStrictly() : null) ?? TryRead()) is { } found)
                {
                    return found;
                }

                if (_isAtEnd)
                {
                    return null;
                }

                await FillAsync(cancellationToken);
            }
        }
        catch (JsonException failure)
        {
            throw Problem.At(
                _strictLines + (failure.LineNumber ?? 0) + 1, $"this is not valid JSON. {failure.Message.Split(" LineNumber:")[0]}");
        }
    }

    /// <summary>Looking for comments takes a quarter of the time. Whatever is not simply the next object is left to TryRead.</summary>
    private (long Line, ReadOnlyMemory<byte> Json)? TryReadStrictly()
    {
        int first = _start + _buffer.AsSpan(_start.._end).IndexOfAnyExcept(" \r\n"u8);
        if (first < _start || _buffer[first] != '{')
        {
            return null;
        }

        int length = Members.TryScan(_buffer.AsSpan(first.._end));
        if (length == 0 && (length = ReadStrictly(_buffer.AsSpan(first.._end))) == 0)
        {
            return null;
        }

        int end = first + length, lines = _buffer.AsSpan(_start..end).Count((byte)'\n');
        long line = _line + _buffer.AsSpan(_start..first).Count((byte)'\n');
        (_start, _line, _strictLines) = (end, _line + lines, _strictLines + lines);
        return (line, _buffer.AsMemory(first..end));
    }

    /// <returns>The length of the object at the start; 0 if it is cut off or not strict JSON.</returns>
    private int ReadStrictly(ReadOnlySpan<byte> json)
    {
        Utf8JsonReader reader = new(json, isFinalBlock: false, default);
        try
        {
            return reader.Read() && Members.TryRead(ref reader) ? (int)reader.BytesConsumed : 0;
        }
        catch (JsonException)
        {
            _isStrict = false;
            return 0;
        }
    }

    private (long Line, ReadOnlyMemory<byte> Json)? TryRead()
    {
        int origin = _start;
        Utf8JsonReader reader = new(_buffer.AsSpan(origin.._end), _isAtEnd, _state);
        while (reader.Read())
        {
            int first = origin + (int)reader.TokenStartIndex;
            long line = _line + _buffer.AsSpan(_start..first).Count((byte)'\n');
            bool isObject = reader.TokenType == JsonTokenType.StartObject;
            if (!isObject && (reader.CurrentDepth > 0 || reader.TokenType is not (JsonTokenType.StartArray or JsonTokenType.EndArray)))
            {
                throw Problem.At(line, "each row must be a JSON object, such as {\"city\": \"Oslo\"}.");
            }

            IsTopLevel = isObject && reader.CurrentDepth == 0;
            if (isObject && !Members.TryRead(ref reader))
            {
                return null;
            }

            (_start, _state) = (origin + (int)reader.BytesConsumed, reader.CurrentState);
            _line = line + _buffer.AsSpan(first.._start).Count((byte)'\n');
            if (isObject)
            {
                return (line, _buffer.AsMemory(first.._start));
            }
        }

        return null;
    }

    private async Task FillAsync(CancellationToken cancellationToken)
    {
        int rest = _end - _start;
        byte[] next = rest < _buffer.Length ? _buffer
            : rest < MaxObjectBytes ? new byte[2 * rest]
            : throw Problem.At(
                _line, $"an object is larger than {MaxObjectBytes >> 20} MiB. Save the rows as an array, or one per line.");
        Array.Copy(_buffer, _start, next, 0, rest);
        int end = rest + await input.ReadAtLeastAsync(next.AsMemory(rest), next.Length - rest, false, cancellationToken);
        if (end < next.Length && following is not null)
        {
            (input, following) = (following, null);
            end += await input.ReadAtLeastAsync(next.AsMemory(end), next.Length - end, false, cancellationToken);
        }

        (_buffer, _start, _end, _isAtEnd) = (next, 0, end, end < next.Length);
    }
}

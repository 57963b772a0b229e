using System.Text.Json;
using MessagePack;

namespace Cairn.MinioDrives.Formats;

/// <summary>Turns the various exceptions that parsing libraries throw for malformed input into one.</summary>
internal static class Decoding
{
    /// <summary>Runs a parser. The library's message is dropped, because it can quote a secret from the input.</summary>
    /// <param name="subject">The start of the error's sentence, such as "The file xl.meta".</param>
    /// <param name="parse">The parser.</param>
    public static T Run<T>(string subject, Func<T> parse)
    {
        try
        {
            return parse();
        }
        catch (Exception error) when (error is MessagePackSerializationException or EndOfStreamException or OverflowException
            or JsonException or KeyNotFoundException or InvalidOperationException or FormatException or ArgumentException)
        {
            throw new InvalidDataException($"{subject} is damaged, or is not in MinIO's format.");
        }
    }

    /// <summary>Whether the exception means that a file is damaged or cannot be read.</summary>
    public static bool IsReadFailure(Exception error) => error is InvalidDataException or IOException or UnauthorizedAccessException;
}

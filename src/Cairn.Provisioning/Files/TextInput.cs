using System.Text;
using System.Text.RegularExpressions;

namespace Cairn.Provisioning.Files;

/// <summary>Reads a document that a person hands to a command, however an editor or a shell has saved it.</summary>
public static partial class TextInput
{
    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <summary>Reads a file, or standard input for "-".</summary>
    /// <returns>The text in UTF-8, without a byte order mark or an XML declaration.</returns>
    /// <exception cref="IOException">It cannot be read, or it is no text.</exception>
    public static async Task<byte[]> ReadAsync(string file, CancellationToken cancellationToken)
    {
        using MemoryStream content = new();
        await using Stream input = file == "-" ? Console.OpenStandardInput() : File.OpenRead(file);
        await input.CopyToAsync(content, cancellationToken);
        return Encoding.UTF8.GetBytes(XmlDeclaration().Replace(Decode(content.ToArray(), file), ""));
    }

    /// <exception cref="IOException">It is neither UTF-8 nor UTF-16 nor UTF-32.</exception>
    public static string Decode(byte[] content, string name)
    {
        // These documents begin with an ASCII character, which tells UTF-16 without a mark.
        Encoding unmarked = content switch
        {
            [not 0, 0, ..] => Encoding.Unicode,
            [0, not 0, ..] => Encoding.BigEndianUnicode,
            _ => StrictUtf8,
        };
        try
        {
            using StreamReader reader = new(new MemoryStream(content), unmarked, detectEncodingFromByteOrderMarks: true);
            return reader.ReadToEnd();
        }
        catch (DecoderFallbackException)
        {
            throw new IOException($"{name} is not in UTF-8 or UTF-16. Save it as UTF-8.");
        }
    }

    [GeneratedRegex(@"^\s*<\?xml\s[^>]*\?>")]
    private static partial Regex XmlDeclaration();
}

using System.Text;

namespace Cairn.MinioCiphers;

/// <summary>Encodes the context of a data key. The result is authenticated, so it must equal MinIO's JSON byte for byte.</summary>
internal static class KmsContext
{
    private static readonly Comparer<byte[]> ByteOrder = Comparer<byte[]>.Create((left, right) => left.AsSpan().SequenceCompareTo(right));

    public static byte[] Encode(IEnumerable<KeyValuePair<string, string>> context)
    {
        IEnumerable<string> pairs = context
            .OrderBy(pair => Encoding.UTF8.GetBytes(pair.Key), ByteOrder)
            .Select(pair => $"\"{Escape(pair.Key)}\":\"{Escape(pair.Value)}\"");
        return Encoding.UTF8.GetBytes("{" + string.Join(',', pairs) + "}");
    }

    private static string Escape(string text) => string.Concat(text.Select(character => character switch
    {
        '"' or '\\' => $"\\{character}",
        '\n' => "\\n",
        '\r' => "\\r",
        '\t' => "\\t",
        < ' ' or '<' or '>' or '&' or '\u2028' or '\u2029' => $"\\u{(int)character:x4}",
        _ => character.ToString(),
    }));
}

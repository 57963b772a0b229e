using System.Text;
using System.Text.Unicode;
using Cairn.Primitives;
using Cairn.Primitives.Codecs;

namespace Cairn.Cluster.Membership.Messages;

/// <summary>Reads and writes the strings of membership messages: one byte for the length, and then valid UTF-8.</summary>
internal static class MembershipFields
{
    public static string ShortText(this ref ByteReader reader)
    {
        ReadOnlySpan<byte> bytes = reader.Raw(reader.Byte());
        if (!Utf8.IsValid(bytes))
        {
            reader.Fail("a string is not valid UTF-8");
        }

        return reader.HasFailed ? "" : Encoding.UTF8.GetString(bytes);
    }

    public static void ShortText(this ref ByteWriter writer, string text)
    {
        int size = Encoding.UTF8.GetByteCount(text);
        Check.Invariant(size <= MembershipLimits.MaxTextBytes);
        writer.Byte((byte)size);
        Encoding.UTF8.GetBytes(text, writer.Reserve(size));
        writer.Advance(size);
    }
}

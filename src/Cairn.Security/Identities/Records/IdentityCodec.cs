using System.IO.Compression;
using System.Text.Json;

namespace Cairn.Security.Identities.Records;

/// <summary>Writes and reads the document of the identities: JSON, compressed as zlib does.</summary>
/// <remarks>See: docs/formats/identities.md.</remarks>
internal static class IdentityCodec
{
    /// <summary>
    /// In bytes, before compression: every node holds it in memory, and policies of blanks would take next to nothing compressed.
    /// </summary>
    public const int MostUnpacked = 16 << 20;

    /// <param name="state">What to write.</param>
    /// <param name="unpacked">Its size before compression.</param>
    public static byte[] Encode(IdentityState state, out int unpacked)
    {
        state.Format = state.Roles.Count == 0 ? IdentityState.FirstFormat : IdentityState.CurrentFormat;
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(state, IdentityStateJson.Default.IdentityState);
        unpacked = json.Length;
        using var content = new MemoryStream();
        using (var packed = new ZLibStream(content, CompressionLevel.Fastest, leaveOpen: true))
        {
            packed.Write(json);
        }

        return content.ToArray();
    }

    /// <exception cref="InvalidDataException">A newer release wrote it, or it is damaged.</exception>
    public static IdentityState Decode(ReadOnlyMemory<byte> content)
    {
        try
        {
            using var packed = new ZLibStream(new MemoryStream(content.ToArray()), CompressionMode.Decompress);
            IdentityState state = JsonSerializer.Deserialize(packed, IdentityStateJson.Default.IdentityState)
                ?? throw new InvalidDataException("The stored users and policies are damaged (JSON null).");
            return state.Format <= IdentityState.CurrentFormat
                ? state
                : throw new InvalidDataException(
                    $"A newer release stored the users and policies in format {state.Format}; this release reads "
                    + $"{IdentityState.CurrentFormat}. Upgrade this node.");
        }
        catch (JsonException failure)
        {
            throw new InvalidDataException("The stored users and policies cannot be read.", failure);
        }
    }
}

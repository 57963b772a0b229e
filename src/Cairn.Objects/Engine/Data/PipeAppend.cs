using System.Buffers;

namespace Cairn.Objects.Engine.Data;

/// <summary>Appends bytes to a pipe as one contiguous segment.</summary>
/// <remarks>
/// Purpose: requesting the full length puts a chunk into one segment. BuffersExtensions.Write gives no size hint and
/// takes whatever the pipe offers. That yields many small segments, or no memory at all from a pool that treats a
/// missing hint as zero.
/// </remarks>
internal static class PipeAppend
{
    public static void Append(this IBufferWriter<byte> pipe, ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(pipe.GetSpan(bytes.Length));
        pipe.Advance(bytes.Length);
    }

    /// <summary>Appends bytes, and decrypts them first if an opening is given.</summary>
    public static void Append(this IBufferWriter<byte> pipe, ReadOnlySpan<byte> bytes, PieceOpening? opening)
    {
        if (opening is null)
        {
            pipe.Append(bytes);
        }
        else
        {
            opening.Append(pipe, bytes);
        }
    }
}

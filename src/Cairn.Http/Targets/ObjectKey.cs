using System.Globalization;
using System.Text;
using Cairn.Http.Errors;

namespace Cairn.Http.Targets;

/// <summary>Which keys objects can have, and which new ones may get.</summary>
/// <remarks>
/// Keys are opaque to the store: dots, slashes and empty segments mean nothing to it. Tools that download a bucket read
/// keys as paths, so no new object may get a key that leads out of the target folder. Objects that have such a key
/// already can be read, listed, copied to another key and removed.
/// </remarks>
public static class ObjectKey
{
    /// <summary>S3's limit, in UTF-8 bytes.</summary>
    public const int MaxSize = 1024;

    /// <summary>The error for a key that no object can have; an empty one (the bucket itself) passes.</summary>
    public static S3Error? Check(string key)
    {
        if (key.Length > MaxSize / 3 && Encoding.UTF8.GetByteCount(key) is var size and > MaxSize)
        {
            return S3Error.KeyTooLong
                .With("Size", size.ToString(CultureInfo.InvariantCulture))
                .With("MaxSizeAllowed", MaxSize.ToString(CultureInfo.InvariantCulture));
        }

        return key.Contains('\0', StringComparison.Ordinal)
            ? S3Error.InvalidUri.Because("A key cannot contain the NUL character.")
            : null;
    }

    /// <summary>The error for a key that no new object may get.</summary>
    public static S3Error? CheckNew(string key) => key.Contains("..", StringComparison.Ordinal) && ClimbsOut(key)
        ? S3Error.InvalidArgument
            .Because(
                "The key points outside the bucket when it is interpreted as a path. Use a key with fewer '..' segments.")
            .With("ArgumentName", "Key")
            .With("ArgumentValue", key)
        : null;

    private static bool ClimbsOut(ReadOnlySpan<char> key)
    {
        int depth = 0;
        foreach (Range range in key.Split('/'))
        {
            depth += key[range] switch
            {
                ".." => -1,
                "" or "." => 0,
                _ => 1,
            };
            if (depth < 0)
            {
                return true;
            }
        }

        return false;
    }
}

using System.Globalization;
using System.Net;
using Cairn.Primitives.Checksums;

namespace Cairn.Client.S3;

/// <summary>The checksum that a server has stored with an object.</summary>
/// <param name="Kind">The algorithm.</param>
/// <param name="Value">The Base64 text, without the number of parts.</param>
/// <param name="IsComposite">Whether it is a checksum of the parts' checksums, or null if that is unknown.</param>
/// <param name="PartCount">The number of parts that the server has appended to the value, or null.</param>
public sealed record S3Checksum(ChecksumKind Kind, string Value, bool? IsComposite, int? PartCount = null)
{
    public const string AlgorithmHeader = ChecksumKind.HeaderPrefix + "algorithm";
    public const string TypeHeader = ChecksumKind.HeaderPrefix + "type";
    public const string Composite = "COMPOSITE";
    public const string FullObject = "FULL_OBJECT";

    /// <summary>The request header without which a server does not send checksums.</summary>
    public static KeyValuePair<string, string> Mode { get; } = new(ChecksumKind.HeaderPrefix + "mode", "ENABLED");

    public KeyValuePair<string, string> Header => new(Kind.Header, Value);

    /// <summary>Whether a server may have refused a request only because it does not know a checksum header.</summary>
    /// <remarks>
    /// Servers use different codes for this. Only a success without the header shows that it was the cause.
    /// </remarks>
    public static bool MayBeUnsupported(S3Exception refusal) =>
        refusal.Status is HttpStatusCode.BadRequest or HttpStatusCode.NotImplemented
        && refusal is { IsTransient: false, RejectsCredentials: false, Code: not "BadDigest" };

    /// <summary>Reads the checksum from a response for a whole object, or returns null if it has none.</summary>
    /// <param name="findHeader">Returns the value of a header whose name is given in lower case, or null.</param>
    public static S3Checksum? Find(Func<string, string?> findHeader)
    {
        foreach (ChecksumKind kind in ChecksumKind.All)
        {
            if (findHeader(kind.Header)?.Split('-') is not [{ Length: > 0 } value, .. var suffix])
            {
                continue;
            }

            if (suffix is [var text]
                && int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int count))
            {
                return new S3Checksum(kind, value, IsComposite: true, count);
            }

            bool? isComposite = findHeader(TypeHeader) switch
            {
                _ when !kind.Multipart.Composite => false,
                Composite => true,
                FullObject => false,
                _ => null,
            };
            return new S3Checksum(kind, value, isComposite);
        }

        return null;
    }
}

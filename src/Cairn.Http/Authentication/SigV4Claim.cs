using System.Globalization;
using Cairn.Primitives.SigV4;

namespace Cairn.Http.Authentication;

/// <summary>The parts of a version 4 signature, wherever they stood. Nothing here is verified.</summary>
internal ref struct SigV4Claim
{
    public ReadOnlySpan<char> AccessKey;
    public ReadOnlySpan<char> Region;
    public ReadOnlySpan<char> Service;
    public ReadOnlySpan<char> SignedHeaders;
    public ReadOnlySpan<char> Signature;

    /// <summary>The scope's day as the number yyyyMMdd.</summary>
    public int Day;

    /// <summary>What is wrong with it, as the end of a sentence; null while nothing is.</summary>
    public string? Fault;

    /// <summary>
    /// Reads "AWS4-HMAC-SHA256 Credential=..., SignedHeaders=..., Signature=..." in any order and spacing.
    /// </summary>
    /// <param name="authorization">The header.</param>
    /// <param name="service">For which it must be signed.</param>
    /// <param name="claim">Its parts.</param>
    /// <returns>False: see <see cref="Fault"/>.</returns>
    public static bool TryParseHeader(ReadOnlySpan<char> authorization, string service, out SigV4Claim claim)
    {
        claim = default;
        ReadOnlySpan<char> fields = authorization[SigV4Signature.Algorithm.Length..];
        bool hasCredential = false;
        foreach (Range range in fields.Split(','))
        {
            ReadOnlySpan<char> field = fields[range].Trim(' ');
            int equals = field.IndexOf('=');
            ReadOnlySpan<char> value = field[(equals + 1)..];
            switch (equals < 0 ? default : field[..equals])
            {
                case "Credential":
                    hasCredential = true;
                    claim.TryParseCredential(value, service);
                    break;
                case "SignedHeaders":
                    claim.SignedHeaders = value;
                    break;
                case "Signature":
                    claim.Signature = value;
                    break;
                default:
                    claim.Fault ??= field.IsEmpty
                        ? "it requires three components: Credential, SignedHeaders, and Signature."
                        : $"the authorization component \"{field}\" is malformed.";
                    break;
            }
        }

        claim.Fault ??= !hasCredential ? "missing Credential."
            : claim.SignedHeaders.IsEmpty ? "missing SignedHeaders."
            : claim.Signature.IsEmpty ? "missing Signature."
            : null;
        return claim.Fault is null;
    }

    /// <summary>
    /// Reads "key/yyyyMMdd/region/service/aws4_request". The key itself may contain slashes, and MinIO's administration
    /// names no region.
    /// </summary>
    /// <returns>False: see <see cref="Fault"/>.</returns>
    public bool TryParseCredential(ReadOnlySpan<char> credential, string service)
    {
        ReadOnlySpan<char> terminator = TakeLast(credential, out int length);
        Service = TakeLast(credential[..length], out length);
        Region = TakeLast(credential[..length], out length);
        ReadOnlySpan<char> day = TakeLast(credential[..length], out length);
        AccessKey = credential[..length];
        Fault ??= AccessKey.IsEmpty
                ? "the Credential is mal-formed; expecting \"<YOUR-AKID>/YYYYMMDD/REGION/SERVICE/aws4_request\"."
            : !terminator.SequenceEqual(SigV4Scope.Terminator)
                ? $"incorrect terminal \"{terminator}\". This endpoint uses \"{SigV4Scope.Terminator}\"."
            : !Service.SequenceEqual(service)
                ? $"incorrect service \"{Service}\". This endpoint belongs to \"{service}\"."
            : day.Length != 8 || !int.TryParse(day, NumberStyles.None, CultureInfo.InvariantCulture, out Day)
                ? $"incorrect date format \"{day}\". This date in the credential must be in the format \"yyyyMMdd\"."
            : null;
        return Fault is null;
    }

    private static ReadOnlySpan<char> TakeLast(ReadOnlySpan<char> text, out int restLength)
    {
        int slash = text.LastIndexOf('/');
        restLength = Math.Max(slash, 0);
        return slash < 0 ? default : text[(slash + 1)..];
    }
}

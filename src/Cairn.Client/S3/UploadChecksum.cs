using Cairn.Primitives.Checksums;

namespace Cairn.Client.S3;

/// <summary>The checksum that a transfer computes for an upload.</summary>
/// <param name="Kind">The algorithm.</param>
/// <param name="Type">The type for a multipart upload, or null for the default of the algorithm.</param>
/// <param name="IsRequired">Whether the upload fails if the server refuses the checksum.</param>
internal sealed record UploadChecksum(ChecksumKind Kind, string? Type, bool IsRequired)
{
    /// <summary>Separates the headers that ask for a checksum from those that are sent unchanged.</summary>
    /// <exception cref="InvalidDataException">The algorithm is unknown.</exception>
    public static UploadChecksum? Extract(
        IEnumerable<KeyValuePair<string, string>> headers, out List<KeyValuePair<string, string>> others)
    {
        others = [];
        string? required = null;
        string? type = null;
        string[]? preferred = null;
        foreach (KeyValuePair<string, string> header in headers)
        {
            switch (header.Key)
            {
                case S3Checksum.AlgorithmHeader:
                    required = header.Value;
                    break;
                case S3Checksum.TypeHeader:
                    type = header.Value;
                    break;
                case Transfer.PreferredChecksumHeader:
                    preferred = header.Value.Split(' ');
                    break;
                default:
                    others.Add(header);
                    break;
            }
        }

        if (required is not null)
        {
            return new UploadChecksum(ParseKind(required), type, IsRequired: true);
        }

        return preferred is null
            ? null
            : new(ParseKind(preferred[0]), preferred.ElementAtOrDefault(1), IsRequired: false);
    }

    /// <summary>Returns the headers for CreateMultipartUpload.</summary>
    public IEnumerable<KeyValuePair<string, string>> Announce()
    {
        yield return new(S3Checksum.AlgorithmHeader, Kind.Name);
        if ((Kind.Multipart.Composite ? Type : S3Checksum.FullObject) is { } type)
        {
            yield return new(S3Checksum.TypeHeader, type);
        }
    }

    /// <summary>Adds the checksum of a request's body to its headers, and returns it.</summary>
    public string AddTo(S3Request request)
    {
        using var hash = ChecksumHash.Start(Kind.Algorithm);
        hash.Append(request.Body.Span);
        string value = Convert.ToBase64String(hash.Finish());
        request.Headers.Add(new(Kind.Header, value));
        if (IsRequired)
        {
            // With this header, a server that lacks the algorithm refuses the request instead of ignoring the checksum.
            request.Headers.Add(new("x-amz-sdk-checksum-algorithm", Kind.Name));
        }

        return value;
    }

    private static ChecksumKind ParseKind(string name)
    {
        if (ChecksumKind.FindByName(name) is { } kind)
        {
            return kind;
        }

        string names = string.Join(", ", ChecksumKind.All.Select(known => known.Name));
        throw new InvalidDataException($"the checksum algorithm {name} is unknown; use one of {names}");
    }
}

using Cairn.Client.Copying;
using Cairn.Client.S3;
using Cairn.Primitives.Checksums;

namespace Cairn.Cli.Transfers.Buckets;

/// <summary>Checks the parts of a download against the object's checksum, or else against its ETag.</summary>
/// <remarks>Concurrency: different parts can be added at once. The bytes of each part are added in order.</remarks>
internal sealed class ContentCheck : IDisposable
{
    /// <summary>Smaller objects are hashed sooner than they could be combined with others.</summary>
    private const int MinCombinedBytes = 64 << 10;

    private static readonly Md5Combiner Combiner = new();

    private readonly PartDownload _first;
    private readonly ChecksumVerifier? _verifier;
    private readonly HashStream?[] _hashes = [];
    private readonly byte[] _digests = [];

    /// <param name="first">The first part.</param>
    /// <param name="count">The number of parts.</param>
    /// <param name="checksum">The stored checksum, or null.</param>
    public ContentCheck(PartDownload first, int count, S3Checksum? checksum)
    {
        _first = first;
        if (checksum is not null && Fits(checksum, first.ETag, count))
        {
            Checksum = checksum;
            _verifier = new ChecksumVerifier(checksum, count);
        }
        else if (first.Source.Verification == Verification.ChecksumOrETag && VersionFacts.CountParts(first.ETag) == count
            && first.Response.FindHeader("x-amz-server-side-encryption") is null or "AES256"
            && first.Response.FindHeader("x-amz-server-side-encryption-customer-algorithm") is null)
        {
            _hashes = new HashStream?[count];
            _digests = new byte[count * Md5.DigestSize];
        }
    }

    /// <summary>The checksum that the content is checked against, or null.</summary>
    public S3Checksum? Checksum { get; }

    /// <summary>Whether anything is checked.</summary>
    public bool IsActive => _verifier is not null || _hashes.Length > 0;

    public async ValueTask AddAsync(int index, ReadOnlyMemory<byte> bytes, bool endsPart)
    {
        _verifier?.Append(index, bytes.Span, endsPart);
        if (_hashes.Length == 0)
        {
            return;
        }

        HashStream hash = _hashes[index] ??=
            (_first.ObjectSize < MinCombinedBytes ? new Md5Combiner() : Combiner).OpenStream();
        await hash.AppendAsync(bytes);
        if (endsPart)
        {
            hash.WriteDigest(_digests.AsSpan(index * Md5.DigestSize, Md5.DigestSize));
            hash.Dispose();
        }
    }

    /// <exception cref="DamagedContentException">The bytes that were added do not match.</exception>
    public void Verify()
    {
        if (_verifier is not null && !_verifier.Matches())
        {
            throw new DamagedContentException(
                $"the content does not match its {Checksum!.Kind.Name} checksum; "
                + "use --no-verify to download it anyway");
        }

        if (_hashes.Length == 0 || ETagDigest.Matches(_first.ETag, _digests))
        {
            return;
        }

        if (_first.Response.FindHeader(CopyHeaders.HasForeignETag) != "true")
        {
            throw new DamagedContentException($"the content does not match its ETag {_first.ETag}; "
                + "if the ETags of this server are not MD5 digests, use --no-verify");
        }

        _first.Source.NoteForeignETag?.Invoke();
    }

    public void Dispose()
    {
        _verifier?.Dispose();
        Array.ForEach(_hashes, hash => hash?.Dispose());
    }

    /// <summary>A checksum that may be composite can be verified only with the parts of the upload.</summary>
    private static bool Fits(S3Checksum checksum, string eTag, int count)
    {
        if (checksum.IsComposite == false)
        {
            return true;
        }

        if ((checksum.PartCount ?? VersionFacts.CountParts(eTag)) is { } uploadedParts)
        {
            return uploadedParts == count;
        }

        return checksum.IsComposite is null && !eTag.Contains('-', StringComparison.Ordinal);
    }
}

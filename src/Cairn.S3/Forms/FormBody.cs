using System.Globalization;
using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.Objects;
using Cairn.S3.Requests;

namespace Cairn.S3.Forms;

/// <summary>The file of an upload form on its way into the store.</summary>
/// <remarks>
/// Invariants: FinishAsync only returns when the form was complete up to the end of the file, and size and checksum hold.
/// Its size is not announced: the length of the request covers fields that may follow the file.
/// </remarks>
internal sealed class FormBody(S3Call call, UploadForm form, (long Least, long Most) size, ChecksumClaim checksum)
    : IObjectBody, IDisposable
{
    private readonly BodyDigests _digests =
        new(call.GetMd5(length: null), length: null, needsSha256: false, checksum.Kind?.Algorithm, kept: null);

    private long _received;

    public long? Length => null;

    public async ValueTask<int> ReadAsync(Memory<byte> destination, CancellationToken cancellationToken)
    {
        int read;
        try
        {
            read = await form.File.ReadAsync(destination, cancellationToken);
        }
        catch (Exception exception) when (exception is not S3Exception && UploadForm.ToError(exception) is not null)
        {
            throw new S3Exception(UploadForm.ToError(exception)!);
        }

        _received += read;
        return _received <= size.Most ? read : throw new S3Exception(WithSizes(S3Error.EntityTooLarge, "MaxSizeAllowed", size.Most));
    }

    public ValueTask HashAsync(ReadOnlyMemory<byte> bytes) => _digests.AppendAsync(bytes);

    public ValueTask<BodyDigest> FinishAsync(CancellationToken cancellationToken)
    {
        if (_received < size.Least)
        {
            throw new S3Exception(WithSizes(S3Error.EntityTooSmall, "MinSizeAllowed", size.Least));
        }

        _digests.Finish(_received);
        return checksum.FindMismatch(checksum.Value, _digests.Claimed) is { } error
            ? throw new S3Exception(error)
            : ValueTask.FromResult(new BodyDigest(_digests.Md5, _digests.Kept));
    }

    public void Dispose() => _digests.Dispose();

    private S3Error WithSizes(S3Error error, string limitName, long limit) => error
        .With("ProposedSize", _received.ToString(CultureInfo.InvariantCulture))
        .With(limitName, limit.ToString(CultureInfo.InvariantCulture));
}

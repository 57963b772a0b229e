using Cairn.Http.Bodies;
using Cairn.Http.Errors;
using Cairn.Objects.Versions;
using Cairn.S3.Requests;
using Microsoft.AspNetCore.Http;

namespace Cairn.S3.Objects;

/// <summary>Prepares the response to a GET while its version is opened, so that the drives keep and read only its range.</summary>
internal sealed class Download(S3Call call)
{
    private int? _statusBefore;

    /// <summary>Why the version is not sent.</summary>
    public S3Error? Error { get; private set; }

    public ByteRange Range { get; private set; }

    /// <summary>Sets the status and the headers for a version, and reserves the memory for sending it.</summary>
    public async ValueTask<ReadRange> SelectAsync(ObjectReader reader)
    {
        Reset();
        _statusBefore = call.Response.StatusCode;
        Error = ObjectReading.Prepare(call, reader.Description, reader.Parts, out ByteRange range);
        Range = HttpMethods.IsHead(call.Request.Method) ? default : range;
        Error ??= await call.Memory.ReserveForDownloadAsync(call, Range.Length);
        return Error is null ? new ReadRange(Range.Offset, Range.Length) : default;
    }

    /// <summary>Removes what was set for a version that has been replaced before it could be read.</summary>
    public void Reset()
    {
        if (_statusBefore is { } status)
        {
            _statusBefore = null;
            call.ResetResponse();
            call.Response.StatusCode = status;
        }
    }

    public async ValueTask<S3Error?> SendAsync(ObjectReader reader) =>
        Error ?? (await reader.CopyToAsync(call.Response.BodyWriter, Range.Offset, Range.Length, call.Cancellation)
            ? null
            : S3Error.ClientDisconnected);
}

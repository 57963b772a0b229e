using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Cairn.Http.Calls;

/// <summary>What the audit log wants to know of a request and nobody else keeps.</summary>
public sealed class AuditEntry
{
    private readonly TimeProvider _time;
    private readonly CountedWriter _writer;
    private readonly long _start;

    public AuditEntry(TimeProvider time, HttpContext http)
    {
        _time = time;
        _start = time.GetTimestamp();
        IHttpResponseBodyFeature body = http.Features.GetRequiredFeature<IHttpResponseBodyFeature>();
        _writer = new CountedWriter(body.Writer);
        http.Features.Set<IHttpResponseBodyFeature>(new WrappedResponse(body, _writer));
    }

    /// <summary>The document of a request to the admin API, decrypted; empty when it has none.</summary>
    public ReadOnlyMemory<byte> Document { get; set; }

    /// <summary>The temporary access key that the answer gives; null for all others.</summary>
    public string? IssuedKey { get; set; }

    /// <summary>The objects of a request that deletes several; null for all others.</summary>
    public IEnumerable<AuditedObject>? Objects { get; set; }

    public long Sent => _writer.Written;

    public TimeSpan Elapsed => _time.GetElapsedTime(_start);
}

using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Cairn.Http.Calls;

/// <summary>What the audit log wants to know of a request and nobody else keeps.</summary>
public sealed class AuditEntry
{
    private readonly TimeProvider _time;
    private readonly CountedResponse _response;
    private readonly long _start;

    public AuditEntry(TimeProvider time, HttpContext http)
    {
        _time = time;
        _start = time.GetTimestamp();
        _response = new CountedResponse(http.Features.GetRequiredFeature<IHttpResponseBodyFeature>());
        http.Features.Set<IHttpResponseBodyFeature>(_response);
    }

    /// <summary>The document of a request to the admin API, decrypted; empty when it has none.</summary>
    public ReadOnlyMemory<byte> Document { get; set; }

    /// <summary>The temporary access key that the answer gives; null for all others.</summary>
    public string? IssuedKey { get; set; }

    /// <summary>The objects of a request that deletes several; null for all others.</summary>
    public IEnumerable<AuditedObject>? Objects { get; set; }

    public long Sent => _response.Sent;

    public TimeSpan Elapsed => _time.GetElapsedTime(_start);
}

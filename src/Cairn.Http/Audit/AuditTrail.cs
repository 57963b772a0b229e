using Cairn.Http.Calls;
using Cairn.Telemetry.Audit;
using Microsoft.AspNetCore.Http;

namespace Cairn.Http.Audit;

/// <summary>Makes the records of a node's requests.</summary>
/// <param name="Log">Where they go.</param>
/// <param name="Deployment">The id of the store.</param>
/// <param name="Node">The node that answers.</param>
/// <param name="Time">Dates and measures requests.</param>
public sealed record AuditTrail(AuditLog Log, string Deployment, string Node, TimeProvider Time)
{
    private readonly RequestIds _ids = new();

    /// <summary>To be called before anything of a request was answered.</summary>
    public AuditEntry Begin(HttpContext http) => new(Time, http);

    /// <summary>Writes down how a request ended.</summary>
    public void End(ApiCall call, AuditEntry entry) => AuditRecord.Write(this, call, entry);

    public void End(TableCallRecord call) => AuditRecord.Write(this, call, _ids.Next());

    public void Record(AuditedTask task) => AuditRecord.Write(this, task, _ids.Next());
}

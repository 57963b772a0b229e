using Microsoft.AspNetCore.Http;

namespace Cairn.Http.Audit;

/// <summary>A call to the REST or the gRPC port of tables that has ended, for the audit log.</summary>
/// <param name="Http">Request and response.</param>
/// <param name="Operation">Null if the request matched none.</param>
/// <param name="Caller">A name that is no secret; empty if nobody was admitted.</param>
/// <param name="Status">An HTTP status, also for gRPC.</param>
/// <param name="Document">The request as JSON. Only the fields that the log knows are recorded.</param>
/// <param name="Elapsed">How long it took.</param>
public sealed record TableCallRecord(
    HttpContext Http, string? Operation, string Caller, int Status, ReadOnlyMemory<byte> Document, TimeSpan Elapsed);

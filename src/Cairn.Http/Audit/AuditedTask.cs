namespace Cairn.Http.Audit;

/// <summary>Work that a node did because of its configuration, and not for a request.</summary>
/// <param name="Name">The operation.</param>
/// <param name="Target">The location that the work read or wrote, without credentials.</param>
/// <param name="IsSuccess">Whether the work succeeded.</param>
/// <param name="SizeBytes">The bytes that it processed.</param>
/// <param name="Elapsed">Its duration.</param>
public sealed record AuditedTask(string Name, string Target, bool IsSuccess, long SizeBytes, TimeSpan Elapsed);

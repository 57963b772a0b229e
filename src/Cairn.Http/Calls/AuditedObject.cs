namespace Cairn.Http.Calls;

/// <summary>One of several objects that a request deletes.</summary>
/// <param name="Key">As the client wrote it.</param>
/// <param name="Version">Null: the current one.</param>
/// <param name="Error">The code of the error; null: it was deleted.</param>
public readonly record struct AuditedObject(string Key, string? Version, string? Error);

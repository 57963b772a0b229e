namespace Cairn.Http.Calls;

/// <summary>Describes the work that a node must finish before it is ready.</summary>
/// <param name="Reason">A complete sentence. Anonymous users can read it, so it must not name buckets, users or files.</param>
/// <param name="RefusesClients">Whether requests of clients fail with status 503 until the work is done.</param>
public sealed record StartupState(string Reason, bool RefusesClients = false);

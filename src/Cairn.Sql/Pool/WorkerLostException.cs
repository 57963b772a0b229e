namespace Cairn.Sql.Pool;

/// <summary>A worker has ended or reported an internal error. Another one may succeed.</summary>
internal sealed class WorkerLostException(string message) : Exception(message);

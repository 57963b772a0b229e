namespace Cairn.Cli.Backup.Buckets;

/// <summary>The store has refused a request for one version.</summary>
internal sealed class RefusedException(string message) : Exception(message);

namespace Cairn.Cli.Salvage;

/// <summary>The place to which salvaged versions are written. It never replaces data that was there before.</summary>
/// <remarks>
/// Concurrency: different keys are written at once. The versions of one key are written in turn, oldest first.
/// Failure: an <see cref="InvalidDataException"/> concerns one version, and an <see cref="IOException"/> ends the run.
/// </remarks>
public interface ISalvageTarget : IDisposable
{
    /// <summary>Prepares a bucket before its first version is written. It may be called again.</summary>
    Task EnsureBucketAsync(string bucket, bool isVersioned, CancellationToken cancellationToken);

    /// <summary>Stores a version, unless reading its content throws, and returns its path in the target.</summary>
    Task<string> WriteAsync(
        SalvageItem item, IAsyncEnumerable<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken);

    /// <summary>Makes sure that none of the key's versions that were written so far appears to be current.</summary>
    Task HideAsync(string bucket, string key, CancellationToken cancellationToken);

    /// <summary>Makes all writes durable.</summary>
    void Flush();
}

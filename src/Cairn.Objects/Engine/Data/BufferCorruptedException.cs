namespace Cairn.Objects.Engine.Data;

/// <summary>Bytes changed in memory on their way to the drives. The write to which they belong must fail.</summary>
/// <remarks>It is not an IOException, because callers retry those without logging them.</remarks>
/// <param name="step">Where the change was noticed.</param>
public sealed class BufferCorruptedException(string step) : Exception(
    $"Data was corrupted in memory {step}, so it was not stored. The cause is a bug in Cairn or faulty RAM. Please report this.");

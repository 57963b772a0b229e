using System.IO.Pipelines;
using Cairn.Drives.Registers;
using Cairn.Objects.Engine.Data;

namespace Cairn.Objects.Versions;

/// <summary>One version, open for reading. Its bytes stay readable when the version is replaced meanwhile.</summary>
/// <remarks>
/// Encrypted data is read only after its description's Encryption was opened.
/// Failure: a read that cannot be served from any k shards throws DataUnavailableException after the bytes before it;
/// wrong bytes are never written.
/// </remarks>
public sealed class ObjectReader : IAsyncDisposable
{
    internal ObjectReader(ObjectDescription description, RegisterKey register, FoundVersion version, ObjectDataReader? data)
    {
        Description = description;
        Parts = description.PartCount == 0 ? [] : new PartTable(version.Value, description.PartCount);
        Register = register;
        Version = version;
        Data = data;
    }

    public ObjectDescription Description { get; }

    /// <summary>The parts of a multipart object, in order; empty for a single put.</summary>
    public IReadOnlyList<ObjectPart> Parts { get; }

    internal RegisterKey Register { get; }

    internal FoundVersion Version { get; }

    /// <summary>Null if the version has no pieces.</summary>
    internal ObjectDataReader? Data { get; }

    /// <summary>Writes a range of the object's bytes; flushes as it goes, and waits for a slow reader.</summary>
    /// <remarks>If a <see cref="ReadRange"/> was selected, this must be that range, or lie within a scattered one.</remarks>
    /// <param name="destination">Not completed by this call.</param>
    /// <param name="offset">0..Size.</param>
    /// <param name="length">Bytes; offset + length &lt;= Size.</param>
    /// <param name="cancellationToken">Some bytes may have been written.</param>
    /// <returns>False when whoever reads them has gone away.</returns>
    public ValueTask<bool> CopyToAsync(
        PipeWriter destination, long offset, long length, CancellationToken cancellationToken) =>
        length == 0 || Data is null
            ? ValueTask.FromResult(true)
            : Data.CopyToAsync(destination, offset, length, cancellationToken);

    /// <summary>Sets a callback that runs once, as soon as the first bytes of a large, unencrypted object have been verified.</summary>
    public void WhenStreaming(Func<Task> start) => Data?.OnStreaming = start;

    /// <summary>Call this before reading bytes that will be stored again: a read then fails if they change in memory.</summary>
    /// <remarks>If a range is selected, its selector must make this call, because the reading begins right afterward.</remarks>
    public void CheckReads() => Data?.IsChecked = true;

    public ValueTask DisposeAsync() => Data?.DisposeAsync() ?? ValueTask.CompletedTask;
}

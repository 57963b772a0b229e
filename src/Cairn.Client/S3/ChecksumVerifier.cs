using Cairn.Primitives.Checksums;

namespace Cairn.Client.S3;

/// <summary>Compares the parts of an object with its stored checksum.</summary>
/// <remarks>
/// Purpose: servers disagree on how to label the type of a checksum, so content that fits either type is accepted.
/// Concurrency: different parts can be added at once. The bytes of each part are added in order.
/// </remarks>
/// <param name="expected">The stored checksum.</param>
/// <param name="partCount">
/// The number of parts. A composite checksum needs the parts of the upload, and a full-object checksum other than a CRC
/// needs a single part.
/// </param>
public sealed class ChecksumVerifier(S3Checksum expected, int partCount) : IDisposable
{
    private readonly ChecksumHash?[] _hashes = new ChecksumHash?[partCount];
    private readonly (ReadOnlyMemory<byte> Checksum, long Size)[] _parts = new (ReadOnlyMemory<byte>, long)[partCount];

    /// <summary>Adds the next bytes of the part with this index, from 0. Every part must be ended.</summary>
    public void Append(int index, ReadOnlySpan<byte> bytes, bool endsPart)
    {
        ChecksumHash hash = _hashes[index] ??= ChecksumHash.Start(expected.Kind.Algorithm);
        hash.Append(bytes);
        _parts[index].Size += bytes.Length;
        if (endsPart)
        {
            _parts[index].Checksum = hash.Finish();
            hash.Dispose();
        }
    }

    /// <summary>Whether the content matches. Call it after all parts have ended.</summary>
    public bool Matches()
    {
        ChecksumAlgorithm algorithm = expected.Kind.Algorithm;
        byte[]? full = partCount == 1 ? _parts[0].Checksum.ToArray() : ChecksumParts.ComputeFull(algorithm, _parts);
        return IsExpected(full)
            || IsExpected(ChecksumParts.ComputeComposite(algorithm, _parts.Select(part => part.Checksum)));
    }

    public void Dispose() => Array.ForEach(_hashes, hash => hash?.Dispose());

    private bool IsExpected(byte[]? value) => value is not null && Convert.ToBase64String(value) == expected.Value;
}

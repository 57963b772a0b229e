using Cairn.Client.S3;
using Cairn.Migration.Sources;

namespace Cairn.Migration.Versions;

/// <summary>The content of a version whose checksum the target cannot verify. A mismatch fails the last read.</summary>
internal sealed class VerifiedStream(
    Stream content, S3Checksum checksum, IReadOnlyList<SourcePart> parts) : ForwardStream
{
    public const string Mismatch = "The content does not match the source's own checksum, so it is damaged. "
        + "Migrate again. If that fails too, replace or delete the version in the source.";

    private readonly ChecksumVerifier _verifier = new(checksum, parts.Count);
    private int _index;
    private long _partOffset;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        int read = await content.ReadAsync(buffer, cancellationToken);
        for (int offset = 0; _index < parts.Count;)
        {
            int length = (int)Math.Min(read - offset, parts[_index].Size - _partOffset);
            _partOffset += length;
            bool endsPart = _partOffset == parts[_index].Size;
            _verifier.Append(_index, buffer.Span.Slice(offset, length), endsPart);
            if (!endsPart)
            {
                return read;
            }

            offset += length;
            _partOffset = 0;
            _index++;
        }

        if (!_verifier.Matches())
        {
            throw new InvalidDataException(Mismatch);
        }

        return read;
    }

    public override async ValueTask DisposeAsync()
    {
        _verifier.Dispose();
        await content.DisposeAsync();
        await base.DisposeAsync();
    }
}

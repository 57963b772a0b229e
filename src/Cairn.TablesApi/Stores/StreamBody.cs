using Cairn.Objects;
using Cairn.Primitives.Checksums;

namespace Cairn.TablesApi.Stores;

/// <summary>A stream of known length as the body of an object.</summary>
internal sealed class StreamBody(Stream content) : IObjectBody
{
    private readonly Md5 _md5 = new();

    public long? Length { get; } = content.Length - content.Position;

    public ValueTask<int> ReadAsync(Memory<byte> destination, CancellationToken cancellationToken) =>
        content.ReadAsync(destination, cancellationToken);

    public ValueTask HashAsync(ReadOnlyMemory<byte> bytes)
    {
        _md5.Append(bytes.Span);
        return ValueTask.CompletedTask;
    }

    public ValueTask<BodyDigest> FinishAsync(CancellationToken cancellationToken)
    {
        byte[] digest = new byte[Md5.DigestSize];
        _md5.WriteDigest(digest);
        return ValueTask.FromResult(new BodyDigest(digest, null));
    }
}

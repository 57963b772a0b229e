using Cairn.Primitives.Checksums.Lanes;

namespace Cairn.Primitives.Checksums;

/// <summary>MD5 (RFC 1321) of one message that arrives in pieces: S3's ETag, not a security measure.</summary>
/// <remarks>See: <see cref="Md5Lanes"/> hashes several messages at once.</remarks>
public sealed class Md5 : BlockHash
{
    public const int DigestSize = Md5State.DigestSize;

    private Md5State _state = Md5State.Initial;

    internal ref Md5State State => ref _state;

    public static void HashData(ReadOnlySpan<byte> source, Span<byte> digest)
    {
        var state = Md5State.Initial;
        var wholeSize = Md5State.WholeBlocks(source.Length);
        state.Advance(source[..wholeSize]);
        state.Finish(source[wholeSize..], (ulong)source.Length, digest);
    }

    public override void WriteDigest(Span<byte> digest)
    {
        var state = _state;
        state.Finish(Tail, MessageSize, digest);
    }

    /// <summary>Starts a new message.</summary>
    public void Reset()
    {
        ForgetMessage();
        _state = Md5State.Initial;
    }

    private protected override void Advance(ReadOnlySpan<byte> blocks) => _state.Advance(blocks);
}

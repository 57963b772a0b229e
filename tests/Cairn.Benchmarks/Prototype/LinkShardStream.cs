using System.Buffers.Binary;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Cairn.Benchmarks.Prototype;

/// <summary>One end of a connection to the drive of another node.</summary>
/// <remarks>
/// One request opens a whole shard, and TCP's window then limits the flow. Records are encrypted in place, or only
/// authenticated if the network is private. The key is fixed, because only the cost of the cipher matters here.
/// </remarks>
internal sealed class LinkShardStream(Socket socket, bool isPrivate) : IShardStream
{
    private const int KeyBytes = 32;
    private const int NonceBytes = 12;

    private readonly NetworkStream _stream = new(socket, ownsSocket: true);
    private readonly AesGcm _cipher = new(new byte[KeyBytes], ShardRecord.TagBytes);
    private readonly byte[] _nonce = new byte[NonceBytes];
    private long _records;

    public void BeginWrite(long piece, long pieceBytes) => Send(new Request(piece, pieceBytes, IsWrite: true));

    public void Write(ShardRecord record)
    {
        Span<byte> content = record.Sent[..^ShardRecord.TagBytes];
        Span<byte> secret = isPrivate ? [] : content;
        _cipher.Encrypt(NextNonce(), secret, secret, record.Sent[content.Length..], content[secret.Length..]);
        _stream.Write(record.Sent);
    }

    public void EndWrite() => _stream.ReadExactly(stackalloc byte[1]);

    public void BeginRead(long piece, long pieceBytes) => Send(new Request(piece, pieceBytes, IsWrite: false));

    public void Read(ShardRecord record)
    {
        _stream.ReadExactly(record.Sent);
        Span<byte> content = record.Sent[..^ShardRecord.TagBytes];
        Span<byte> secret = isPrivate ? [] : content;
        _cipher.Decrypt(NextNonce(), secret, record.Sent[content.Length..], secret, content[secret.Length..]);
    }

    /// <summary>Serves the other end from a drive, until the connection ends with an exception.</summary>
    public void Serve(IShardStream drive)
    {
        ShardRecord record = new();
        while (true)
        {
            Request request = default;
            _stream.ReadExactly(MemoryMarshal.AsBytes(new Span<Request>(ref request)));
            if (request.IsWrite)
            {
                drive.BeginWrite(request.Piece, request.PieceBytes);
                Copy(request.PieceBytes, this, drive, record);
                drive.EndWrite();
                _stream.WriteByte(0);
            }
            else
            {
                drive.BeginRead(request.Piece, request.PieceBytes);
                Copy(request.PieceBytes, drive, this, record);
            }
        }
    }

    public void Dispose()
    {
        _stream.Dispose();
        _cipher.Dispose();
    }

    private static void Copy(long pieceBytes, IShardStream source, IShardStream target, ShardRecord record)
    {
        for (long left = pieceBytes; left > 0; left -= 2 * record.Length)
        {
            record.Length = ShardRecord.LengthFor(left);
            source.Read(record);

            // A drive verifies what it stores, as it does what it reads.
            if (target is FileShardStream)
            {
                record.Verify();
            }

            target.Write(record);
        }
    }

    private void Send(Request request) => _stream.Write(MemoryMarshal.AsBytes(new Span<Request>(ref request)));

    private byte[] NextNonce()
    {
        BinaryPrimitives.WriteInt64LittleEndian(_nonce, _records++);
        return _nonce;
    }

    private readonly record struct Request(long Piece, long PieceBytes, bool IsWrite);
}

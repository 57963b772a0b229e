using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Cairn.Primitives.Checksums;

namespace Cairn.Benchmarks.Prototype;

/// <summary>Answers one client with just enough of HTTP and S3 for <c>cairn bench</c>.</summary>
/// <remarks>It checks no signature, and keeps the names of objects only in memory. Parts are not joined.</remarks>
internal sealed class PrototypeSession(Stream connection, PieceTransfer transfer)
{
    private static readonly ConcurrentDictionary<string, (long Piece, long SizeBytes)> Objects = [];
    private static readonly Md5Combiner Combiner = new();
    private static readonly Sha256Combiner ShaCombiner = new();
    private static long _lastPiece;

    /// <summary>Serves requests until the connection ends with an exception.</summary>
    public void Serve()
    {
        // Reads and writes that exceed the buffer bypass it.
        using BufferedStream input = new(connection);
        while (true)
        {
            string[] request = ReadLine(input).Split(' ');
            Dictionary<string, string> headers = new(StringComparer.OrdinalIgnoreCase);
            while (ReadLine(input).Split(": ", 2) is [string name, string value])
            {
                headers[name] = value;
            }

            int length = int.Parse(headers.GetValueOrDefault("Content-Length", "0"), CultureInfo.InvariantCulture);
            if (request[0] == "PUT")
            {
                Put(input, request[1], length, headers["x-amz-content-sha256"]);
            }
            else if (request[0] == "GET" && Objects.TryGetValue(request[1], out (long Piece, long SizeBytes) found))
            {
                Respond(found.SizeBytes);
                transfer.Get(connection, found.Piece, found.SizeBytes);
            }
            else
            {
                input.ReadExactly(new byte[length]);
                string body = request[0] == "POST" ? "<Result><UploadId>1</UploadId></Result>" : "";
                Respond(body.Length, body: body);
            }
        }
    }

    private static string ReadLine(Stream input)
    {
        StringBuilder line = new();
        for (int next = input.ReadByte(); next != '\n'; next = input.ReadByte())
        {
            if (next < 0)
            {
                throw new EndOfStreamException();
            }

            line.Append((char)next);
        }

        return line.ToString().TrimEnd('\r');
    }

    private void Put(Stream input, string path, int sizeBytes, string payloadHash)
    {
        bool isSigned = payloadHash != "UNSIGNED-PAYLOAD";
        long piece = Interlocked.Increment(ref _lastPiece);
        using HashStream md5 = Combiner.OpenStream();
        using HashStream? shared = isSigned && Sha256Combiner.IsFaster ? ShaCombiner.OpenStream() : null;
        using IncrementalHash alone = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Crc64Nvme checksum = default;
        transfer.Put(input, piece, sizeBytes, content =>
        {
            checksum.Append(content.Span);
            alone.AppendData(isSigned && shared is null ? content.Span : []);
            Task sharing = shared?.AppendAsync(content).AsTask() ?? Task.CompletedTask;
            Task.WaitAll(sharing, md5.AppendAsync(content).AsTask());
        });
        byte[] sha256 = alone.GetHashAndReset();
        shared?.WriteDigest(sha256);
        if (isSigned && payloadHash != Convert.ToHexStringLower(sha256))
        {
            throw new InvalidDataException("The body does not match its hash.");
        }

        Objects[path] = (piece, sizeBytes);
        byte[] tag = new byte[Md5.DigestSize];
        md5.WriteDigest(tag);
        Respond(0, Convert.ToHexStringLower(tag));
    }

    private void Respond(long length, string tag = "", string body = "") => connection.Write(
        Encoding.ASCII.GetBytes($"HTTP/1.1 200 OK\r\nETag: \"{tag}\"\r\nContent-Length: {length}\r\n\r\n{body}"));
}

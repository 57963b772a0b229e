using System.IO.Compression;
using System.Text.Json;
using Cairn.Cluster.Transport;
using Cairn.Federation.Formats;
using Cairn.Primitives.Codecs;

namespace Cairn.Federation.Wire;

/// <summary>A request or an answer between sites.</summary>
/// <remarks>See: docs/formats/sites.md.</remarks>
/// <param name="Greeting">Who sends it.</param>
/// <param name="Body">JSON; empty in a refusal.</param>
/// <param name="Runs">States of versions, or bytes.</param>
internal sealed record Envelope(Greeting Greeting, ReadOnlyMemory<byte> Body, IReadOnlyList<ReadOnlyMemory<byte>> Runs)
{
    private const byte Plain = 0;
    private const byte Brotli = 1;

    /// <summary>Bytes. Less gains nothing; and where so many at the end do not shrink, the rest is not tried.</summary>
    private const int Sample = 4096;

    /// <summary>The fastest, at some hundred MB/s.</summary>
    private const int Quality = 1;

    private const int Window = 20;

    /// <summary>Writes the payload of a frame.</summary>
    /// <returns>Bytes that compression has saved.</returns>
    public int WriteTo(Frame frame, bool mayCompress)
    {
        ByteWriter writer = new(frame);
        if (!mayCompress || Runs.Sum(run => run.Length) + Body.Length < Sample)
        {
            writer.Byte(Plain);
            WritePlain(frame);
            return 0;
        }

        using Frame plain = Frame.Rent(FrameKind.Request);
        WritePlain(plain);
        ReadOnlySpan<byte> bytes = plain.Payload.Span;
        byte[] packed = new byte[bytes.Length];
        bool shrinks = BrotliEncoder.TryCompress(bytes[^Sample..], packed.AsSpan(0, Sample - (Sample / 16)), out int size, Quality, Window)
            && BrotliEncoder.TryCompress(bytes, packed, out size, Quality, Window);
        writer.Byte(shrinks ? Brotli : Plain);
        if (shrinks)
        {
            writer.Number(bytes.Length);
        }

        writer.Raw(shrinks ? packed.AsSpan(0, size) : bytes);
        return shrinks ? bytes.Length - size : 0;
    }

    /// <summary>Reads a payload, and keeps nothing of it.</summary>
    /// <exception cref="InvalidDataException">Malformed.</exception>
    public static Envelope Read(ReadOnlyMemory<byte> payload)
    {
        try
        {
            ByteReader reader = MessageFormat.Reader(payload);
            reader = MessageFormat.Reader(reader.Byte() switch
            {
                Plain => reader.Rest().ToArray(),
                Brotli => Unpack(reader.Number32(), reader.Rest().Span),
                _ => throw new MessageFormatException("Its encoding is unknown."),
            });
            Greeting? greeting = JsonSerializer.Deserialize(reader.Bytes(), SiteJson.Default.Greeting);
            ReadOnlyMemory<byte> body = reader.BytesMemory();
            ReadOnlyMemory<byte>[] runs = new ReadOnlyMemory<byte>[reader.Count()];
            for (int i = 0; i < runs.Length; i++)
            {
                runs[i] = reader.BytesMemory();
            }

            return greeting is { From: { Name: not null, Addresses: not null, Region: not null }, Standing.Forgotten: not null,
                Items: not null }
                ? new Envelope(greeting, body, runs)
                : throw new MessageFormatException("The message does not identify its sender.");
        }
        catch (Exception problem) when (problem is MessageFormatException or JsonException)
        {
            throw new InvalidDataException($"A message from another site cannot be read: {problem.Message}", problem);
        }
    }

    private static byte[] Unpack(int size, ReadOnlySpan<byte> packed)
    {
        byte[] bytes = size <= Frame.MaxPayload ? new byte[size] : throw new MessageFormatException("It is too long.");
        return BrotliDecoder.TryDecompress(packed, bytes, out int written) && written == size
            ? bytes
            : throw new MessageFormatException("It cannot be decompressed.");
    }

    private void WritePlain(Frame frame)
    {
        ByteWriter writer = new(frame);
        writer.Bytes(JsonSerializer.SerializeToUtf8Bytes(Greeting, SiteJson.Default.Greeting));
        writer.Bytes(Body.Span);
        writer.Number(Runs.Count);
        foreach (ReadOnlyMemory<byte> run in Runs)
        {
            writer.Bytes(run.Span);
        }
    }
}

using System.Buffers;
using System.Buffers.Binary;
using Cairn.Primitives.Checksums.Lanes;

namespace Cairn.Primitives.Checksums;

/// <summary>SHA-256 (FIPS 180-4) of one message, whose pieces can be hashed together with those of others.</summary>
internal sealed unsafe class Sha256 : BlockHash
{
    private const int Lanes = Sha256Kernel.LaneCount;
    private const int Words = Sha256Kernel.StateWords;

    private readonly uint[] _state =
        [0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a, 0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19];

    /// <summary>Appends to each message the piece at the same place. There must be a lane for each.</summary>
    public static void Append(ReadOnlySpan<Sha256> messages, ReadOnlySpan<ReadOnlyMemory<byte>> pieces)
    {
        ReadOnlyMemory<byte>[] rests = new ReadOnlyMemory<byte>[messages.Length];
        for (int index = 0; index < messages.Length; index++)
        {
            rests[index] = pieces[index][messages[index].FillPending(pieces[index].Span)..];
        }

        // Each turn ends with the shortest of the pieces that still have a whole block.
        int[] busy = [.. Enumerable.Range(0, messages.Length).Where(index => rests[index].Length >= BlockSize)];
        while (busy.Length > 0)
        {
            AdvanceTogether(messages, rests, busy, busy.Min(index => rests[index].Length) / BlockSize);
            busy = Array.FindAll(busy, index => rests[index].Length >= BlockSize);
        }

        for (int index = 0; index < messages.Length; index++)
        {
            messages[index].Advanced(0, rests[index].Span);
        }
    }

    public override void WriteDigest(Span<byte> digest)
    {
        // The padding is that of MD5, except for the byte order of the length.
        Span<byte> padding = stackalloc byte[2 * BlockSize];
        padding = padding[..Md5State.WritePadding(Tail, MessageSize, padding)];
        padding[^sizeof(ulong)..].Reverse();
        Span<uint> state = [.. _state];
        AdvanceAlone(state, padding);
        for (int word = 0; word < Words; word++)
        {
            BinaryPrimitives.WriteUInt32BigEndian(digest[(word * sizeof(uint))..], state[word]);
        }
    }

    private protected override void Advance(ReadOnlySpan<byte> blocks) => AdvanceAlone(_state, blocks);

    private static void AdvanceAlone(Span<uint> state, ReadOnlySpan<byte> blocks)
    {
        uint* states = stackalloc uint[Words * Lanes];
        byte** starts = stackalloc byte*[Lanes];
        CopyToLane(state, states, 0);
        fixed (byte* start = blocks)
        {
            new Span<nint>(starts, Lanes).Fill((nint)start);
            Sha256Kernel.Run(states, starts, blocks.Length / BlockSize);
        }

        CopyFromLane(states, 0, state);
    }

    private static void AdvanceTogether(
        ReadOnlySpan<Sha256> messages, ReadOnlyMemory<byte>[] rests, int[] busy, int blockCount)
    {
        uint* states = stackalloc uint[Words * Lanes];
        byte** starts = stackalloc byte*[Lanes];
        MemoryHandle[] pins = Array.ConvertAll(busy, index => rests[index].Pin());

        // An idle lane repeats the blocks of the first one, which costs nothing.
        new Span<nint>(starts, Lanes).Fill((nint)pins[0].Pointer);
        for (int lane = 0; lane < busy.Length; lane++)
        {
            starts[lane] = (byte*)pins[lane].Pointer;
            CopyToLane(messages[busy[lane]]._state, states, lane);
        }

        Sha256Kernel.Run(states, starts, blockCount);
        for (int lane = 0; lane < busy.Length; lane++)
        {
            pins[lane].Dispose();
            CopyFromLane(states, lane, messages[busy[lane]]._state);
            messages[busy[lane]].Advanced(blockCount * BlockSize, []);
            rests[busy[lane]] = rests[busy[lane]][(blockCount * BlockSize)..];
        }
    }

    private static void CopyToLane(ReadOnlySpan<uint> state, uint* states, int lane)
    {
        for (int word = 0; word < Words; word++)
        {
            states[(word * Lanes) + lane] = state[word];
        }
    }

    private static void CopyFromLane(uint* states, int lane, Span<uint> state)
    {
        for (int word = 0; word < Words; word++)
        {
            state[word] = states[(word * Lanes) + lane];
        }
    }
}

using System.Runtime.Intrinsics.X86;
using Cairn.Primitives.Checksums.Lanes;

namespace Cairn.Primitives.Checksums;

/// <summary>Lets concurrent SHA-256 streams share the lanes of a core.</summary>
/// <remarks>Use it only if <see cref="IsFaster"/> is true. Otherwise the platform's SHA-256 is faster.</remarks>
public sealed class Sha256Combiner() : HashCombiner(Sha256Kernel.LaneCount)
{
    // CPUID reports the SHA instructions in bit 29 of EBX in leaf 7.
    private const int ExtendedFeatures = 7;
    private const int ShaInstructions = 1 << 29;

    /// <summary>The processor has AVX-512 but no SHA instructions, like Xeons before Ice Lake.</summary>
    public static bool IsFaster { get; } =
        Avx512F.VL.IsSupported && (X86Base.CpuId(ExtendedFeatures, 0).Ebx & ShaInstructions) == 0;

    private protected override BlockHash CreateMessage() => new Sha256();

    private protected override void Hash(ReadOnlySpan<HashStream> streams)
    {
        Lanes<Sha256> messages = default;
        Lanes<ReadOnlyMemory<byte>> pieces = default;
        Gather<Sha256>(streams, messages, pieces);
        Sha256.Append(messages[..streams.Length], pieces[..streams.Length]);
    }
}

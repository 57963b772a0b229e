using System.IO.Hashing;
using Cairn.Drives.Registers;

namespace Cairn.Objects.Healing;

/// <summary>Counts the writes that a drive has missed, although several journals have a line for each.</summary>
/// <remarks>
/// Invariants: the count is exact up to MaxSample writes, and usually within 2 % beyond that. Memory is bounded.
/// See: Flajolet, "On adaptive sampling", 1990.
/// </remarks>
internal sealed class MissedCount
{
    private const int MaxSample = 16_384;

    private readonly HashSet<ulong> _sample = [];

    // The sample holds the hashes that are multiples of this.
    private ulong _step = 1;

    public long Value => _sample.Count * (long)_step;

    public void Add(MissedWrite line)
    {
        long seed = unchecked((long)(line.Ballot.Clock ^ line.Ballot.Incarnation));
        ulong hash = XxHash64.HashToUInt64(line.Key.Encoded.Span, seed);
        if (hash % _step == 0 && _sample.Add(hash) && _sample.Count > MaxSample)
        {
            _step *= 2;
            _sample.RemoveWhere(kept => kept % _step != 0);
        }
    }
}

using Cairn.Primitives;

namespace Cairn.Cluster.Membership;

/// <summary>Makes random choices.</summary>
internal sealed class RandomChoice(IEntropy entropy)
{
    /// <summary>Returns a number that is at least 0 and less than the bound.</summary>
    public int Next(int exclusiveBound) =>
        // Taking the high half of the product needs no division, and its bias is below 2^-32 for the bounds in use.
        (int)Math.BigMul(entropy.NextUInt64(), (ulong)exclusiveBound, out _);

    /// <summary>Returns a random duration between zero and the given one.</summary>
    public TimeSpan PartOf(TimeSpan span) => new((long)Math.BigMul(entropy.NextUInt64(), (ulong)span.Ticks, out _));

    /// <summary>Puts a list into a random order (Fisher and Yates).</summary>
    public void Shuffle<T>(List<T> list)
    {
        for (int i = list.Count - 1; i > 0; i--)
        {
            int other = Next(i + 1);
            (list[i], list[other]) = (list[other], list[i]);
        }
    }

    /// <summary>
    /// Returns the given number of random items, or all items if there are fewer. Shuffles the list in place.
    /// </summary>
    public IEnumerable<T> Take<T>(List<T> list, int count)
    {
        Shuffle(list);
        return list.Take(count);
    }
}

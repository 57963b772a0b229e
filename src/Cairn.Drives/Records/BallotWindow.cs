using Cairn.Primitives.Ids;

namespace Cairn.Drives.Records;

/// <summary>A period in the history of a store, which is measured in ballots. The default is empty.</summary>
/// <param name="After">The last ballot before the period.</param>
/// <param name="UpTo">The last ballot of the period.</param>
public readonly record struct BallotWindow(Ballot After, Ballot UpTo)
{
    public static BallotWindow All { get; } = new(Ballot.Zero, new Ballot(ulong.MaxValue, ulong.MaxValue));

    public bool IsEmpty => UpTo <= After;

    public bool Contains(Ballot ballot) => ballot > After && ballot <= UpTo;

    /// <summary>Returns the shortest period that includes both.</summary>
    public BallotWindow Join(BallotWindow other)
    {
        if (IsEmpty || other.IsEmpty)
        {
            return IsEmpty ? other : this;
        }

        return new BallotWindow(After < other.After ? After : other.After, UpTo > other.UpTo ? UpTo : other.UpTo);
    }
}

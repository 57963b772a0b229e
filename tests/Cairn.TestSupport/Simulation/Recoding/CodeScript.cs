using Cairn.Objects.Layout;
using Cairn.TestSupport.Simulation.Stores;

namespace Cairn.TestSupport.Simulation.Recoding;

/// <summary>The erasure codes through which the store of one run goes, beginning with its first.</summary>
internal sealed record CodeScript(params IReadOnlyList<ErasureCode> Codes)
{
    // Wide codes cost the most time, so they are drawn least often.
    private static readonly (int Weight, CodeScript Script)[] Choices =
    [
        (8, new(new(1, 0), new(2, 2))),
        (2, new(new(1, 0), new(1, 1), new(2, 2))),
        (2, new(new(1, 0), new(2, 1))),
        (1, new(new(1, 0), new(2, 2), new(4, 4))),
        (6, new(new(2, 1), new(3, 3))),
        (3, new(new(2, 2), new(3, 1), new(2, 2))),
        (2, new(new(3, 1), new(2, 2))),
        (6, new(new(2, 2), new(4, 4))),
        (4, new(new(2, 2), new(4, 2))),
        (1, new(new(2, 2), new(12, 4))),
    ];

    /// <summary>The drives of the widest code, and one more to which positions can move.</summary>
    public StoreShape Shape =>
        StoreShape.Of(Codes[0].Total, Codes[^1].Total - Codes[0].Total + 1, Codes[0].ParityShards);

    public static CodeScript Draw(SimRandom random) =>
        Choices[random.PickWeighted([.. Choices.Select(choice => choice.Weight)])].Script;

    public override string ToString() => string.Join(" to ", Codes);
}

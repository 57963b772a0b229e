namespace Cairn.FunctionalTests.Damage;

/// <summary>How a response compares with what was stored, from the best to the worst.</summary>
internal enum Outcome
{
    Right,

    /// <summary>The node reports an error, and has sent no wrong byte before it.</summary>
    Failed,

    /// <summary>The record is missing, or is in one of its earlier states.</summary>
    Outdated,

    /// <summary>The record never was like this.</summary>
    Wrong,
}

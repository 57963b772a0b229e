namespace Cairn.Objects.Engine.Commit;

/// <summary>The outcome of a proposal that did not reach its quorum at once.</summary>
internal enum ProposalFate
{
    /// <summary>The proposal took effect.</summary>
    Chosen,

    /// <summary>The proposal did not take effect and never will. The write may be repeated as a new proposal.</summary>
    Dead,

    /// <summary>The proposal may have taken effect, or may still do so.</summary>
    Unknown,
}

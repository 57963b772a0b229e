namespace Cairn.Cluster.Agreement;

/// <summary>Chooses among the votes of several nodes, one of which may be damaged.</summary>
/// <remarks>
/// Purpose: older releases store a vote without a checksum, and a node with one drive has nothing to compare it with.
/// Rules: (1) the highest accepted ballot wins. (2) A ballot has only one document, so the one that most of its voters
/// have applies. (3) A ballot above the voter's own promise is damaged, and gives way to a document with a higher version.
/// See: docs/design/formation.md.
/// </remarks>
public static class VoteComparison
{
    /// <returns>The newest vote, or null if there is none, or if its voters are evenly split.</returns>
    public static AcceptorState? FindNewest(IReadOnlyCollection<AcceptorState> votes)
    {
        long version = votes.Select(vote => vote.Document.Version).DefaultIfEmpty().Max();
        AcceptorState? newest = votes
            .Where(vote => vote.Accepted <= vote.Promised || vote.Document.Version == version) // (3)
            .MaxBy(vote => vote.Accepted); // (1)
        IGrouping<AgreedDocument, AcceptorState>[] camps =
        [
            .. votes.Where(vote => vote.Accepted == newest!.Accepted)
                .GroupBy(vote => vote.Document)
                .OrderByDescending(camp => camp.Count()), // (2)
        ];
        return camps is [var first, var second, ..] && first.Count() == second.Count() ? null : camps.FirstOrDefault()?.First();
    }

    /// <summary>Returns a node's vote with the right document, or null if the votes do not show that it is damaged.</summary>
    /// <param name="own">The node's vote.</param>
    /// <param name="votes">The votes of all nodes that have responded, including this one.</param>
    public static AcceptorState? FindCorrection(AcceptorState own, IEnumerable<AcceptorState> votes)
    {
        ArgumentNullException.ThrowIfNull(own);
        AcceptorState? right = FindNewest([.. votes.Where(IsComparable).Select(vote => own with { Document = vote.Document })]);
        return own.Equals(right) ? null : right;

        // If the deployment is damaged, the others accept their document under later ballots, and this node refuses them.
        bool IsComparable(AcceptorState vote) => vote.Accepted == own.Accepted
            || (vote.Accepted > own.Accepted && own.Document.Equals(vote.Document with { Deployment = own.Document.Deployment }));
    }
}

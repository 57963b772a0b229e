using Cairn.Cluster.Agreement;
using Cairn.Objects.Layout;

namespace Cairn.Objects.Formation;

/// <summary>Lets a running node vote on the layout as soon as the layout has drives of it.</summary>
/// <remarks>
/// Its vote counts from when it is elected. By then it has to have entered: that takes a majority without it, which two
/// voters do not have. Concurrency: one caller.
/// </remarks>
/// <param name="node">This one.</param>
/// <param name="entry">Its way in.</param>
/// <param name="layout">That it starts with.</param>
internal sealed class VoterEntry(string node, AgreementEntry entry, StoreLayout layout)
{
    private bool _isWanted = layout.HasNode(node);
    private volatile bool _hasEntered;

    public void Take(StoreLayout layout) => _isWanted = layout.HasNode(node);

    /// <summary>Checks again whether the node votes. Any thread may call this.</summary>
    public void Reset() => _hasEntered = false;

    public async ValueTask TryEnterAsync(CancellationToken cancellationToken)
    {
        if (_hasEntered || !_isWanted)
        {
            return;
        }

        try
        {
            _hasEntered = await entry.TryEnterAsync(isFormed: true, cancellationToken);
        }
        catch (IOException)
        {
            // Its drives failed: it looks again with the next layout, or a little later.
            return;
        }
    }
}

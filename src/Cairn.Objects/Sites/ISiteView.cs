namespace Cairn.Objects.Sites;

/// <summary>What this site knows of the others, for work that must destroy nothing on a partial view.</summary>
/// <remarks>Failure: IOException where too few drives answer. See: docs/design/sites.md.</remarks>
public interface ISiteView
{
    /// <summary>Whether every node of every site knows the delete markers that lifecycle derives from a version.</summary>
    bool KnowsDerivedMarkers { get; }

    /// <summary>Returns the time up to which this site has every state and setting of a bucket, apart from queued keys.</summary>
    /// <param name="bucket">The name of the bucket.</param>
    /// <param name="heedsExcuses">Whether the sites that an operator has excused are left out.</param>
    DateTimeOffset GetComplete(string bucket, bool heedsExcuses);

    /// <summary>Whether a version of a key waits in the transfer queue.</summary>
    ValueTask<bool> IsQueuedAsync(string bucket, string key, CancellationToken cancellationToken);

    /// <summary>Whether the rules let this site receive every version that a delete marker of this key hides elsewhere.</summary>
    ValueTask<bool> ReceivesAllAsync(string bucket, string key, CancellationToken cancellationToken);

    /// <summary>Returns a sentence about a site that has a copy of a version or may have one, or null if none has.</summary>
    ValueTask<string?> FindCopyAsync(SlotName name, CancellationToken cancellationToken);

    /// <summary>Starts a resync with every other site, which brings back what this site has dropped without deleting it.</summary>
    ValueTask ResyncAsync(CancellationToken cancellationToken);
}

using Cairn.Primitives.Ids;

namespace Cairn.TestSupport.Simulation.Sites;

/// <summary>What clients did and saw at all sites, and the rules that must hold for it.</summary>
/// <remarks>
/// It knows nothing of vectors: only what clients can observe. So it cannot tell whether a write that overlaps another one in time
/// knew of it; the split at the end of a run checks that exactly.
/// </remarks>
internal sealed class SiteHistory(World world)
{
    private readonly List<SiteOperation> _operations = [];
    private readonly Dictionary<string, SiteOperation> _removedBy = [];
    private readonly HashSet<(SimSite Site, string ETag)> _goneAt = [];

    /// <summary>Writes that follow each other in time replace each other, and conditions are atomic, wherever they are made.</summary>
    public bool IsOrdered { get; set; }

    public IReadOnlyList<SiteOperation> Operations => _operations;

    public SiteOperation Begin(SimSite site, string bucket, string key, string? etag)
    {
        _operations.Add(new SiteOperation(site, bucket, key, world.Now) { ETag = etag });
        return _operations[^1];
    }

    /// <summary>A client saw a write, and then replaced or removed it with success.</summary>
    public void NoteRemoved(string etag, SiteOperation by)
    {
        _removedBy[etag] = by;
        _goneAt.Add((by.Site, etag));
    }

    /// <summary>The site has lost what it knew.</summary>
    public void NoteReset(SimSite site) => _goneAt.RemoveWhere(gone => gone.Site == site);

    /// <summary>What a site must not show in a read that begins now.</summary>
    public string[] GetGone(SimSite site) => [.. _goneAt.Where(gone => gone.Site == site).Select(gone => gone.ETag)];

    public void CheckShown(SimSite site, string etag, string[] gone)
    {
        if (gone.Contains(etag))
        {
            throw world.Fail($"{site.Name} shows again what it has removed: {etag}, by {_removedBy[etag]}");
        }

        if (_operations.Find(operation => operation.ETag == etag) is { } put)
        {
            put.IsSeen = true;
            CheckOutcome(put);
        }
    }

    /// <summary>Call when more is known of an operation's outcome.</summary>
    public void CheckOutcome(SiteOperation operation)
    {
        if (operation is { IsRefused: true, IsSeen: true })
        {
            throw world.Fail($"A client has read what was refused: {operation}");
        }

        SiteOperation[] winners = operation.Basis is null || !IsOrdered ? []
            : [.. _operations.Where(other => other.Basis == operation.Basis && (other.IsAcknowledged || other.IsSeen))];
        if (winners.Length > 1)
        {
            throw world.Fail($"Two conditional writes have won over {operation.Basis}:\n{string.Join('\n', winners.AsEnumerable())}");
        }
    }

    /// <param name="shown">The ETags of all versions, which all sites agree on.</param>
    /// <param name="logged">Those in any conflict log.</param>
    public void CheckEnd(IReadOnlySet<string> shown, IReadOnlySet<string> logged)
    {
        foreach (SiteOperation put in _operations.Where(operation => operation.ETag is not null))
        {
            SiteOperation[] others = [.. _operations.Where(other => other != put && other.Bucket == put.Bucket && other.Key == put.Key)];
            string? problem = !shown.Contains(put.ETag!)
                ? !(put.IsAcknowledged || put.IsSeen) || logged.Contains(put.ETag!) || others.Any(other => MayReplace(other, put)) ? null
                    : put.IsAcknowledged ? "is lost" : "was seen, and is lost"
                : put.IsRefused ? "was refused, and is there"
                : _removedBy.TryGetValue(put.ETag!, out SiteOperation? remover) ? $"came back after {remover}"
                : IsOrdered && put.IsAcknowledged
                    && others.FirstOrDefault(other => other.IsAcknowledged && other.Start > put.End && other.Slot == put.Slot) is { } later
                    ? $"outlives a later write: {later}"
                : null;
            if (problem is not null)
            {
                throw world.Fail($"{put} {problem}\n{string.Join('\n', others.AsEnumerable())}");
            }
        }
    }

    private static bool MayReplace(SiteOperation other, SiteOperation put) =>
        !other.IsRefused && other.End >= put.Start && (put.Slot is null || (other.Slot ?? VersionId.Null) == put.Slot);
}

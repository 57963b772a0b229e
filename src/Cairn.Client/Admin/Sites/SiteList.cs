namespace Cairn.Client.Admin.Sites;

/// <summary>All sites, this one first.</summary>
public sealed record SiteList(IReadOnlyList<SiteReport> Nodes, int Total);

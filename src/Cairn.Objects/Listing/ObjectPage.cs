using Cairn.Objects.Versions;

namespace Cairn.Objects.Listing;

/// <summary>A page of a listing, in UTF-8 byte order.</summary>
/// <param name="Objects">Current versions.</param>
/// <param name="CommonPrefixes">Each once, over all pages.</param>
/// <param name="Next">
/// The After of the next page; null at the end. It is the last key or common prefix of this page, unless the page
/// reached its time limit.
/// </param>
public sealed record ObjectPage(
    IReadOnlyList<ObjectDescription> Objects, IReadOnlyList<string> CommonPrefixes, string? Next)
{
    /// <summary>The IsInsidePrefix of the next page.</summary>
    public bool EndsInsidePrefix { get; init; }

    /// <summary>Whether Next is a name on this page. Otherwise it can be the name of a deleted object.</summary>
    public bool ShowsNext => (Objects is [.., var last] && last.Key == Next) || (CommonPrefixes is [.., var prefix] && prefix == Next);
}

using Cairn.Primitives.Ids;

namespace Cairn.Objects.Sites;

/// <summary>Where a walk over all versions goes on.</summary>
/// <param name="Bucket">The first bucket to look at.</param>
/// <param name="Key">The first key to look at in it.</param>
/// <param name="OlderThan">Of that key, only versions that were born before; null: all.</param>
public sealed record WalkCursor(string Bucket, string Key, Ballot? OlderThan)
{
    public static WalkCursor Start { get; } = new("", "", null);
}

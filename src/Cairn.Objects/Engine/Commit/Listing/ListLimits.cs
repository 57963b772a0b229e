namespace Cairn.Objects.Engine.Commit.Listing;

/// <summary>Limits for listing registers.</summary>
internal static class ListLimits
{
    /// <summary>The maximum number of entries in one request to a drive. The drive contract allows no more.</summary>
    public const int MostEntries = 10_000;

    /// <summary>The page size for a caller that walks through all registers.</summary>
    public const int WalkEntries = 1_000;
}

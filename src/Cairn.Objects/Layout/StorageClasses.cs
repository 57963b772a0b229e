namespace Cairn.Objects.Layout;

/// <summary>The storage classes, by their names in S3.</summary>
/// <remarks>A layout has a code for two of them. The others are labels on data that is stored as STANDARD.</remarks>
public static class StorageClasses
{
    public const string Standard = "STANDARD";

    public const string ReducedRedundancy = "REDUCED_REDUNDANCY";

    private static readonly string[] WarmestFirst =
        ["STANDARD_IA", "INTELLIGENT_TIERING", "ONEZONE_IA", "GLACIER_IR", "GLACIER", "DEEP_ARCHIVE"];

    /// <summary>The labels, in the order in which lifecycle transitions pass through them.</summary>
    public static IReadOnlyList<string> Labels => WarmestFirst;

    public static bool IsLabel(string name) => name != Standard && Array.IndexOf(WarmestFirst, name) >= 0;

    /// <summary>Whether AWS requires a restore before an object of this class can be read.</summary>
    public static bool IsArchive(string name) => name is "GLACIER" or "DEEP_ARCHIVE";

    /// <summary>A transition leads only to a colder class, and must not hide that an object has less parity.</summary>
    internal static bool CanTransition(string from, string to) =>
        from != ReducedRedundancy && Array.IndexOf(WarmestFirst, to) > Array.IndexOf(WarmestFirst, from);
}

namespace Cairn.Client.Admin;

/// <summary>A place among the keys of a prefix.</summary>
/// <param name="Key">There need not be an object of this name.</param>
/// <param name="Before">Objects of the prefix before it.</param>
public sealed record OutlineKey(string Key, long Before);
